using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Unit.Control;

namespace SwarmOrleans.Tests.Unit.Web.Search;

public sealed class SearchPageTests : ConsoleWorld
{
    [Theory]
    [InlineData(" WEB ", "web web.1")]
    [InlineData("nginx", "web")]
    [InlineData("10.0.0.", "alpha")]
    [InlineData("t123", "web.1")]
    [InlineData("t12", "")]
    [InlineData("", "")]
    [InlineData("<u>", "")]
    public async Task Search_FindsNames_Images_Addresses_AndIds(string text, string expected)
    {
        var web = await World.CreateServiceAsync("web", s => s.Task.Container.Image = "nginx");
        await World.CreateAsync(
            new Node { Id = "n1", Description = new() { Hostname = "alpha" }, Status = new() { Addr = "10.0.0.1" } },
            new SwarmTask(ControlWorld.TaskOf(web, "t12345", TaskState.Running)) { ServiceAnnotations = web.Spec.Annotations });
        var page = await PageAsync((await LogInAsync()).Browser, $"/search?q={Uri.EscapeDataString(text)}");
        Assert.Equal(expected, string.Join(' ', Regex.Matches(page, "<li><a [^>]*>([^<]*)").Select(m => m.Groups[1].Value)));
        Assert.DoesNotContain("<u>", page, StringComparison.Ordinal);
    }
}
