namespace SwarmOrleans.Lab.Engines;

/// <summary>Assembles the files of a <see cref="LabImage"/>.</summary>
internal static class RootFileSystem
{
    // The arguments are the root, and the paths to copy into it.
    private const string Assemble = """
        mkdir -p "$1"/{bin,etc,run}
        cd "$1"
        shift
        install -d -m 1777 tmp
        install -d -o 999 -g 999 var/lib/postgresql var/lib/postgresql/data
        ln -s ../run var/run
        printf '%s\n' root:x:0:0::/:/bin/sh postgres:x:999:999::/tmp:/bin/sh \
          nobody:x:65534:65534::/:/bin/sh > etc/passwd
        printf '%s\n' root:x:0: postgres:x:999: nogroup:x:65534: > etc/group
        cp -rL --parents "$@" .
        find -L "$@" -type f \( -perm -u+x -o -name '*.so' \) -exec ldd {} + 2> /dev/null |
          awk '/\(0x/ && $(NF - 1) ~ /^\// { print $(NF - 1) }' | sort -u |
          xargs -r cp -L --parents -t .
        """;

    public static async Task<string> ArchiveAsync(LabImage image, string root)
    {
        var programs = image.Programs.Select(Locate).ToList();
        if (image.Root is not null)
        {
            await Tools.RunAsync("cp", "-a", $"{image.Root}/.", root);
        }

        await Tools.RunAsync("bash", ["-ec", Assemble, "bash", root, .. programs, .. image.Files]);
        foreach (var program in programs)
        {
            Link(root, Path.GetFileName(program), program);
        }

        foreach (var applet in (await Tools.RunAsync("busybox", "--list")).Lines())
        {
            Link(root, applet, "busybox");
        }

        foreach (var (path, script) in image.Scripts)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(root + path)!);
            File.Delete(root + path);
            await File.WriteAllTextAsync(root + path, $"#!/bin/sh\n{script}\n");
            await Tools.RunAsync("chmod", "755", root + path);
        }

        await Tools.RunAsync("tar", "-C", root, "-cf", $"{root}.tar", ".");
        Directory.Delete(root, recursive: true);
        return $"{root}.tar";
    }

    private static string Locate(string program) =>
        Tools.Find(program) ?? throw new LabException($"not installed: {program}");

    private static void Link(string root, string name, string target)
    {
        var link = new FileInfo(Path.Combine(root, "bin", name));
        if (!link.Exists && link.LinkTarget is null)
        {
            link.CreateAsSymbolicLink(target);
        }
    }
}
