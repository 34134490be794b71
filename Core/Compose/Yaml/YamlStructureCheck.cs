using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace SwarmOrleans.Compose.Yaml;

/// <summary>Checks YAML before its tree is built: deep nesting would overflow the stack, and comparing keys made of aliases might never finish.</summary>
internal sealed class YamlStructureCheck(string file, int maxDepth)
{
    // For each open map, whether a key comes next; null for a list.
    private readonly Stack<bool?> _open = new();
    private readonly HashSet<AnchorName> _collections = [];

    /// <exception cref="StackFileException">It is nested too deep, or a key is no text.</exception>
    /// <exception cref="YamlException">It is no YAML.</exception>
    public void Check(string text)
    {
        var parser = new Parser(new StringReader(text));
        while (parser.MoveNext())
        {
            switch (parser.Current)
            {
                case MappingEnd or SequenceEnd:
                    _open.Pop();
                    break;
                case AnchorAlias alias:
                    Take(alias, _collections.Contains(alias.Value));
                    break;
                case NodeEvent node:
                    Take(node, node is not Scalar);
                    Open(node);
                    break;
            }
        }
    }

    private void Take(ParsingEvent node, bool isCollection)
    {
        if (!_open.TryPop(out var isKey))
        {
            return;
        }

        if (isKey == true && isCollection)
        {
            throw new StackFileException(At(node), "a key must be a string");
        }

        _open.Push(!isKey);
    }

    private void Open(NodeEvent node)
    {
        if (!node.Anchor.IsEmpty)
        {
            _ = node is Scalar ? _collections.Remove(node.Anchor) : _collections.Add(node.Anchor);
        }

        if (node is Scalar)
        {
            return;
        }

        _open.Push(node is MappingStart ? true : null);
        if (_open.Count > maxDepth)
        {
            throw new StackFileException(At(node), $"values are nested more than {maxDepth} deep");
        }
    }

    private SourceLocation At(ParsingEvent node) => new(file, node.Start.Line, node.Start.Column);
}
