using System.Net;
using System.Text.RegularExpressions;
using Grpc.Core;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Sends the web console's forms as a browser does: the login, the plan, and its confirmation.</summary>
internal sealed partial class ConsoleUser(TestLab lab, History history, string token)
{
    public const string Address = "127.0.0.1:4280";

    /// <returns>True if the console has confirmed the change.</returns>
    public async Task<bool> ChangeAsync(Host manager, string service, string action, string value = "")
    {
        try
        {
            var url = new Uri($"http://{Address}/services/{(await lab.Swarm.ServiceAsync(service)).Id}/change");
            using var browser = new HttpClient(manager.CreateHttpHandler()) { Timeout = TimeSpan.FromSeconds(20) };
            browser.DefaultRequestHeaders.Add("Origin", $"http://{Address}");
            await SubmitAsync(browser, new Uri(url, "/login"), new() { ["token"] = token });
            var plan = await browser.GetStringAsync(new Uri($"{url}?act={action}&to={value}"));
            var version = VersionField().Match(plan).Groups[1].Value;
            await SubmitAsync(browser, url, new() { ["act"] = action, ["to"] = value, ["version"] = version });
            history.Note($"console: {action} {service} {value}");
            return true;
        }
        catch (Exception e) when (e is LabException or RpcException or HttpRequestException or TaskCanceledException)
        {
            history.Note($"console: cannot {action} {service}: {e.Message}");
            return false;
        }
    }

    private static async Task SubmitAsync(HttpClient browser, Uri url, Dictionary<string, string> fields)
    {
        using var form = new FormUrlEncodedContent(fields);
        using var response = await browser.PostAsync(url, form);
        if (response.StatusCode != HttpStatusCode.SeeOther)
        {
            throw new LabException($"{url} answered {response.StatusCode}");
        }
    }

    [GeneratedRegex(@"name=""version"" value=""(\d+)")]
    private static partial Regex VersionField();
}
