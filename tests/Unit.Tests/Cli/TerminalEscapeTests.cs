using System.Text.Json.Nodes;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Unit.Control;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>Text from users and nodes never reaches the terminal as control characters.</summary>
public sealed class TerminalEscapeTests : CommandLineTest
{
    private const string Text = "a\e[2J\a\u009b\r\u202e\nforged";

    [Theory]
    [InlineData("service inspect web")]
    [InlineData("task ls")]
    [InlineData("task inspect t1")]
    [InlineData("node ls")]
    [InlineData("node inspect n1")]
    [InlineData("stack ps shop --no-trunc")]
    public async Task Tables_ShowControlCharacters(string line)
    {
        await CreateObjectsAsync();
        var output = await DoAsync(line.Split(' '));
        Assert.Contains(@"a\u001b[2J\u0007\u009b\u000d\u202e\nforged", output, StringComparison.Ordinal);
        Assert.DoesNotContain(output, c => char.IsControl(c) && c != '\n');
        Assert.DoesNotContain("\nforged", output, StringComparison.Ordinal);
    }

    [Fact]
    public Task Errors_ShowControlCharacters() => FailsAsync(@"a\u001b[2J", "service", "inspect", Text);

    [Fact]
    public async Task Json_KeepsTheValue()
    {
        await CreateObjectsAsync();
        Assert.Equal(Text, (string?)JsonNode.Parse(await DoAsync("node", "inspect", "n1", "--output", "json"))!["description"]!["hostname"]);
    }

    [Fact]
    public void Progress_EscapesTaskErrors()
    {
        using var output = new StringWriter();
        var screen = new LiveScreen(output, TimeProvider.System);
        screen.TurnOn(new TerminalInfo(true, true, 200));
        screen.Set(Text, Text);
        screen.Finish();
        Assert.DoesNotContain(Assert.Single(TestScreen.Of(output)), char.IsControl);
    }

    [Fact]
    public void LogsOnATerminal_KeepOnlyColors() => Assert.Equal("\e[31mred\\u001b[2J\r\n\e[0m", ControlCharacters.EscapeLog("\e[31mred\e[2J\r\n"));

    private async Task CreateObjectsAsync()
    {
        var service = await World.CreateServiceAsync("web", s =>
        {
            s.Annotations.Labels["com.docker.stack.namespace"] = "shop";
            s.Annotations.Labels[Text] = Text;
            s.Task.Container.Args.Add(Text);
        });
        var task = ControlWorld.TaskOf(service, "t1", TaskState.Running, nodeId: "n1");
        task.Status.Err = Text;
        await World.CreateAsync(task, new Node { Id = "n1", Spec = new NodeSpec(), Status = new NodeStatus(), Description = new NodeDescription { Hostname = Text } });
    }
}
