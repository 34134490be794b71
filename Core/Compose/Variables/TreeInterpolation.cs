using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Variables;

/// <summary>Interpolates all scalars of a tree.</summary>
internal static class TreeInterpolation
{
    /// <summary>An interpolated value is a string, even if it looks like a number or null.</summary>
    public static StackValue Apply(this Interpolation variables, StackValue tree) => tree.RewriteScalars(scalar =>
    {
        try
        {
            var text = variables.Log.At(scalar.Location, () => variables.Apply(scalar.Text));
            return text != scalar.Text ? scalar with { Text = text, IsQuoted = true } : scalar;
        }
        catch (FormatException e)
        {
            throw new StackFileException(scalar.Location, e.Message);
        }
    });

    public static StackValue Escape(StackValue tree) => tree.RewriteScalars(s => s with { Text = Interpolation.Escape(s.Text) });
}
