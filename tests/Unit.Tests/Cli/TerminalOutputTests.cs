using System.Text.RegularExpressions;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Cli.Commands.Images;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class TerminalOutputTests : IDisposable
{
    private readonly StringWriter _shown = new();

    public void Dispose() => _shown.Dispose();

    [Fact]
    public void Table_FitsEveryWidth_AndLosesOnlyOptionalColumns()
    {
        string[] kept = ["shop_web", "https://shop.example.com/a/long/path", "no suitable node (2 nodes lack memory)"];
        for (var width = 20; width < 160; width++)
        {
            using var text = new StringWriter();
            var table = new TextTable("ID", "Name", "URL", "Error");
            table.Add([new string('i', 25), .. kept]);
            table.WriteTo(new EscapingWriter(text) { TableWidth = width });

            Assert.StartsWith("Name", $"{text}");
            Assert.All(TestScreen.Of(text), line => Assert.InRange(line.Length, 1, width));
            Assert.All(kept, cell => Assert.Contains(Squeeze(cell), Squeeze($"{text}")));
        }

        static string Squeeze(string text) => Regex.Replace(text, @"\s", "");
    }

    [Fact]
    public void Rows_StayBelowWarnings_FitTheHeight_AndAllRemain()
    {
        var time = new FakeTimeProvider();
        var screen = new LiveScreen(_shown, time);
        screen.TurnOn(new TerminalInfo(true, true, 80, Height: 4));
        screen.Set("a", "done", RowState.Done);
        screen.Set("b", "no node", RowState.Troubled);
        screen.Set("c", "done", RowState.Done);
        time.Advance(TimeSpan.FromSeconds(1));
        screen.Above(_shown).WriteLine("Warning");
        time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(["Warning", "! b   3s  no node", "and 2 more lines"], TestScreen.Of(_shown));

        screen.Finish();
        Assert.Equal(["Warning", "✔ a   0s  done", "! b   3s  no node", "✔ c   0s  done"], TestScreen.Of(_shown));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Build_LeavesItsWarnings_AndAllOutputIfItFails(bool succeeds)
    {
        string[] lines = ["Step 1/2 : RUN echo warning", "#1 WARN: FromAsCasing", "compiling", "npm warn old"];
        var globals = new GlobalOptions(_shown, _shown, null, () => Stream.Null);
        globals.Live.TurnOn(new TerminalInfo(true, true, 80));
        var output = new BuildOutput(globals, "web", isConcurrent: false);
        Array.ForEach(lines, output.Add);
        output.End(succeeds);
        globals.Live.Finish();

        var shown = TestScreen.Of(_shown).Select(line => line.Split(" in ")[0]);
        Assert.Equal([$"web | {lines[1]}", $"web | {lines[3]}", .. succeeds ? ["Built web"] : lines], shown);
    }
}
