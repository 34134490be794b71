using CsCheck;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>What a release does to a site's pages.</summary>
internal enum Damage
{
    None,

    /// <summary>Fewer than half of the pages fail, and not the home page.</summary>
    FewPages,

    /// <summary>The new tasks fail for a few seconds.</summary>
    WarmUp,

    /// <summary>The new tasks answer 503 for minutes.</summary>
    SlowStart,

    /// <summary>The new tasks fail most pages.</summary>
    NewTasks,

    /// <summary>A backend without a route fails most pages, and the routed service has not changed.</summary>
    Backend,

    /// <summary>Every version fails most pages, as after a migration.</summary>
    AllVersions,
}

/// <summary>A site, its traffic, and a release of it.</summary>
internal sealed record DrawnSite
{
    public static Gen<DrawnSite> Any { get; } = Gen.Int.Select(seed => Draw(new Random(seed)));

    public required Damage Damage { get; init; }

    /// <summary>What a dead page answers.</summary>
    public required int Error { get; init; }

    public required ulong Replicas { get; init; }

    public required bool HasData { get; init; }

    public required string[] Pages { get; init; }

    public required string[] DeadPages { get; init; }

    /// <summary>Requests of each second that are for no page, or for one that no version answers promptly.</summary>
    public required string[] Noise { get; init; }

    /// <summary>Each page is requested every this many seconds.</summary>
    public required int[] Periods { get; init; }

    /// <summary>The visitors pause for this long every half minute; the noise goes on.</summary>
    public required int PauseSeconds { get; init; }

    public required bool HasVisitors { get; init; }

    public bool IsBad => Damage is Damage.NewTasks or Damage.Backend or Damage.AllVersions;

    public string[] TargetsAt(int second)
    {
        var isPaused = !HasVisitors || second % 30 < PauseSeconds;
        return [.. Pages.Where((_, index) => !isPaused && (second + index) % Periods[index] == 0), .. Noise];
    }

    public bool IsDead(Visit visit) => DeadPages.Any(page => IsFor(visit, page));

    /// <param name="visit">The request.</param>
    /// <param name="isReleased">The release has changed what all versions share.</param>
    public int Answer(Visit visit, bool isReleased)
    {
        if (visit.Target == "/poll")
        {
            return Visitors.AnswersLate;
        }

        if (visit.Target.StartsWith("/wp-", StringComparison.Ordinal))
        {
            return visit.IsNew ? 500 : 404;
        }

        var isDead = IsDead(visit);
        var isPage = Pages.Any(page => IsFor(visit, page));
        return Damage switch
        {
            Damage.FewPages or Damage.NewTasks when isDead && visit.IsNew => Error,
            Damage.Backend or Damage.AllVersions when isDead && isReleased => Error,
            Damage.WarmUp when isPage && visit is { IsNew: true, Age: < 8 } => 500,
            Damage.SlowStart when isPage && visit is { IsNew: true, Age: < 150 } => 503,
            _ => 200,
        };
    }

    public override string ToString() =>
        $"{Damage} with {Error}, {Replicas} replicas, data {HasData}, pages {string.Join(' ', Pages)}, "
        + $"dead {string.Join(' ', DeadPages)}, periods {string.Join(' ', Periods)}, pause {PauseSeconds}, "
        + $"visitors {HasVisitors}, "
        + $"noise {string.Join(", ", Noise.Distinct())}";

    private static bool IsFor(Visit visit, string page) =>
        page.EndsWith('#') ? visit.Target.StartsWith(page[..^1], StringComparison.Ordinal) : visit.Target == page;

    private static DrawnSite Draw(Random random)
    {
        string[] site = ["/", "/cart", "/item/#", "/about", "POST /order", "/search?q=#", "/account"];
        string[] api = ["/api/orders", "/api/orders/#", "POST /api/login", "/api/me", "/api/search?q=#"];
        string[] noise =
        [
            "/healthz", "/up", "/api/v1/status", "OPTIONS /api/orders", "OPTIONS /api/me", "/app-1f.js", "/site.css",
            "/logo.png", "/wp-#.php", "/poll",
        ];
        var all = random.Next(2) == 0 ? site : api;
        var pages = all[..random.Next(1, all.Length + 1)];
        var damage = random.GetItems(Enum.GetValues<Damage>(), 1)[0];
        var heard = noise.Where(_ => random.Next(2) == 0).ToList();

        // A long poll that keeps working is a working page.
        var pageCount = pages.Length + (heard.Contains("/poll") ? 1 : 0);
        var deadCount = damage == Damage.FewPages
            ? random.Next((pages.Length + 1) / 2)
            : random.Next(Math.Min((pageCount / 2) + 1, pages.Length), pages.Length + 1);
        if (damage != Damage.FewPages && 2 * deadCount <= pageCount)
        {
            heard.Remove("/poll");
        }

        return new DrawnSite
        {
            Damage = damage,
            Error = random.GetItems([500, 500, 400, 502, Visitors.Loops, Visitors.Closes, Visitors.Hangs], 1)[0],
            HasVisitors = random.Next(4) > 0,
            Replicas = (ulong)random.Next(1, 4),
            HasData = random.Next(5) == 0,
            Pages = pages,
            DeadPages = pages[^deadCount..],
            Noise = [.. heard.SelectMany(target => Enumerable.Repeat(target, random.Next(1, 4)))],
            Periods = [.. pages.Select((_, index) => index == pages.Length - 1 ? 1 : random.Next(1, 6))],
            PauseSeconds = random.GetItems([0, 0, 5, 12], 1)[0],
        };
    }
}
