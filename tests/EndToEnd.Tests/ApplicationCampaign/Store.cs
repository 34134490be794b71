namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>A volume of the project, the site that stores numbers in it, and those that it has acknowledged.</summary>
/// <param name="Volume">Its name in the swarm.</param>
/// <param name="Items">What the numbers are called, and the query that lists them.</param>
/// <param name="Site">Writes and reads them.</param>
/// <param name="Ledger">Those that the volume must have.</param>
internal sealed record Store(string Volume, string Items, Site Site, Ledger Ledger)
{
    public static Store Orders(TestLab lab, History history) =>
        Create(lab, history, Project.Volume, Project.Domain, "orders");

    public static Store Uploads(TestLab lab, History history) =>
        Create(lab, history, Project.UploadsVolume, Project.UploadsDomain, "uploads");

    public Task<HashSet<long>> ReadAsync() => Site.ReadAsync(Items);

    private static Store Create(TestLab lab, History history, string volume, string domain, string items)
    {
        var ledger = new Ledger();
        return new Store(volume, items, new Site(lab, domain, ledger, history), ledger);
    }
}
