namespace SwarmOrleans.Cli.Output;

/// <summary>Aligns tab-separated cells in columns, three spaces apart.</summary>
internal static class AlignedText
{
    private const int MinWidth = 10;
    private const int Gap = 3;

    public static void Write(TextWriter output, IEnumerable<string> text)
    {
        var lines = text.SelectMany(l => l.Split('\n')).Select(l => l.Split('\t')).ToList();
        var widths = new List<int>();
        foreach (var cells in lines)
        {
            // What is after the last tab is in no column.
            for (var i = 0; i < cells.Length - 1; i++)
            {
                if (i == widths.Count)
                {
                    widths.Add(MinWidth);
                }

                widths[i] = Math.Max(widths[i], cells[i].Length + Gap);
            }
        }

        lines.ForEach(cells => output.WriteLine(string.Concat(cells.Select((cell, i) => i < cells.Length - 1 ? cell.PadRight(widths[i]) : cell))));
    }
}
