using System.CommandLine;
using System.Reflection;
using Google.Protobuf.Reflection;
using SwarmOrleans.Cli.CommandTree;
using SwarmOrleans.Contracts;
using SwarmOrleans.Daemon;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.House;

/// <summary>
/// What users, scripts and the last release rely on is not taken away by accident: <c>offered.txt</c> lists every
/// command, flag, RPC and message field. Before a release, run with <c>UPDATE_OFFERED=1</c> to add what is new. Take a
/// line out by hand only if neither the manual nor a daemon of the last release uses it.
/// </summary>
public sealed class OfferedTests
{
    private static readonly string[] Actual =
    [
        .. Commands().Concat(Files().SelectMany(Describe)).Concat(GrainWireNames.All())
            .Distinct().Order(StringComparer.Ordinal),
    ];

    private static string List => Path.Combine(RepositoryRoot.Path, "tests", "Unit.Tests", "House", "offered.txt");

    [Fact]
    public void WhatWasOffered_IsOffered()
    {
        if (Environment.GetEnvironmentVariable("UPDATE_OFFERED") == "1")
        {
            File.WriteAllLines(List, File.ReadAllLines(List).Union(Actual).Order(StringComparer.Ordinal));
        }

        var listed = File.ReadAllLines(List);
        Assert.True(listed.Length > 1900);
        Faults.MustBeNone(listed.Except(Actual).Select(line => $"no longer offered: {line}"));
    }

    private static IEnumerable<string> Commands() =>
        Describe(SwarmctlCommand.Create(TextWriter.Null, TextWriter.Null).Root, "swarmctl")
            .Concat(Describe(NodeCommand.Create((_, _, _) => Task.FromResult(0)), "swarmd"));

    private static IEnumerable<string> Describe(Command command, string path) =>
        command.Options.SelectMany(option => option.Aliases.Append(option.Name)).Select(name => $"{path} {name}")
            .Concat(command.Subcommands.SelectMany(c => c.Aliases.Select(alias => $"{path} {alias}").Concat(Describe(c, $"{path} {c.Name}"))))
            .Prepend(path);

    private static IEnumerable<FileDescriptor> Files() => typeof(ServiceSpec).Assembly.GetTypes()
        .Select(type => type.GetProperty("Descriptor", BindingFlags.Public | BindingFlags.Static))
        .Where(property => property?.PropertyType == typeof(FileDescriptor))
        .Select(property => (FileDescriptor)property!.GetValue(null)!);

    private static IEnumerable<string> Describe(FileDescriptor file) =>
        file.Services.SelectMany(s => s.Methods).Select(m =>
                $"rpc {m.Service.FullName}/{m.Name} ({Stream(m.IsClientStreaming)}{m.InputType.FullName}) -> ({Stream(m.IsServerStreaming)}{m.OutputType.FullName})")
            .Concat(file.MessageTypes.SelectMany(Describe))
            .Concat(file.EnumTypes.SelectMany(Describe));

    private static IEnumerable<string> Describe(MessageDescriptor message) =>
        message.Fields.InFieldNumberOrder().Select(f => $"field {message.FullName} {f.FieldNumber} {f.Name}: {(f.IsRepeated ? "repeated " : "")}{TypeOf(f)}")
            .Concat(message.NestedTypes.SelectMany(Describe))
            .Concat(message.EnumTypes.SelectMany(Describe));

    private static IEnumerable<string> Describe(EnumDescriptor type) => type.Values.Select(value => $"value {type.FullName} {value.Number} {value.Name}");

    private static string TypeOf(FieldDescriptor field) => field.FieldType switch
    {
        FieldType.Message => field.MessageType.FullName,
        FieldType.Enum => field.EnumType.FullName,
        _ => field.FieldType.ToString().ToLowerInvariant(),
    };

    private static string Stream(bool isStream) => isStream ? "stream " : "";
}
