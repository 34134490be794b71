using System.Net;

namespace SwarmOrleans.Tests.Unit.DockerApi;

public sealed class SwapTests : DockerApiTest
{
    [Theory]
    [InlineData("/v1.51", "4096")]
    [InlineData("", "4096")]
    [InlineData("/v1.52", "")]
    public async Task Update_RemovesSwap_OnlyIfItsClientKnowsOfIt(string version, string left)
    {
        const string Spec = """
            {"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"a"},
             "Resources":{"SwapBytes":4096,"Limits":{"MemoryBytes":67108864}}}}
            """;
        await PostAsync("/services/create", Spec, HttpStatusCode.Created);
        var index = (await GetAsync("/services/web"))!["Version"]!["Index"];

        await PostAsync($"{version}/services/web/update?version={index}", Spec.Replace("\"SwapBytes\":4096,", ""));

        var shown = await GetAsync("/services/web");
        Assert.Equal(left, $"{shown!["Spec"]!["TaskTemplate"]!["Resources"]!["SwapBytes"]}");
    }
}
