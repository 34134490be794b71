using System.Formats.Tar;
using System.IO.Pipelines;
using Docker.DotNet.Models;

namespace SwarmOrleans.Agent.Docker;

/// <summary>Reads the files that the engine copies out of a container.</summary>
internal static class EngineArchives
{
    // TarReader asks for no bytes at the end of an entry, and the client's own stream takes that for a lost connection.
    public static TarReader Read(ContainerArchiveResponse response) =>
        new(PipeReader.Create(response.Stream!).AsStream());
}
