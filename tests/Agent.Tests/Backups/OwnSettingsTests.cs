using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Agent.Volumes;

namespace SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

public sealed class OwnSettingsTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task Copy_KeepsItsSettings_AndGetsNoneOfTheOriginal()
    {
        Write("present", ".env", "gitea/conf/app.ini", "photo.jpg");
        Write("restored", ".env", ".env.production", "gitea/conf/app.ini", "photo.jpg");

        await OwnSettings.KeepAsync($"{_root}/present", $"{_root}/restored");

        Assert.Equal(["present", "present", "restored"], Read(".env", "gitea/conf/app.ini", "photo.jpg"));
        Assert.False(File.Exists($"{_root}/restored/.env.production"));
    }

    [Fact]
    public async Task SymbolicLinks_AreNotFollowed()
    {
        Write("outside", "config.php");
        Write("present", ".env");
        Write("restored", ".env");
        Directory.CreateSymbolicLink($"{_root}/restored/config", $"{_root}/outside");
        File.CreateSymbolicLink($"{_root}/present/wp-config.php", $"{_root}/outside/config.php");

        await OwnSettings.KeepAsync($"{_root}/present", $"{_root}/restored");

        Assert.Equal(["outside"], Read("config/config.php"));
        Assert.False(File.Exists($"{_root}/restored/wp-config.php"));
    }

    [Fact]
    public void Checkout_IsRefused()
    {
        Write("present", "photo.jpg");
        OwnSettings.RequireNoCheckout("/html", $"{_root}/present");
        Write("present", "composer.json");

        var refusal = Assert.Throws<BackupException>(() => OwnSettings.RequireNoCheckout("/html", $"{_root}/present"));

        Assert.StartsWith("/html has composer.json", refusal.Message);
    }

    // Each file has the name of its content.
    private void Write(string content, params string[] files)
    {
        foreach (var path in files.Select(file => Path.Join(_root, content, file)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, content);
        }
    }

    private IEnumerable<string> Read(params string[] files) =>
        files.Select(file => File.ReadAllText(Path.Join(_root, "restored", file)));
}
