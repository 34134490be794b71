using SwarmOrleans.Cli.Contexts;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Chooses how a wait shows a stack's services.</summary>
internal static class StackDisplays
{
    // Beside the standard output, which says what was changed.
    public static IStackDisplay Of(GlobalOptions globals, bool isQuiet, bool showsIdle = false) =>
        globals.Live.IsOn && !isQuiet
            ? new StackScreen(globals.Live, showsIdle)
            : new StackLines(isQuiet ? TextWriter.Null : globals.Error);
}
