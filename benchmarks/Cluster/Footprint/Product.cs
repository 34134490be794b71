namespace SwarmOrleans.Benchmarks.ClusterLoad.Footprint;

/// <summary>One side of a comparison.</summary>
/// <param name="Name">For the report.</param>
/// <param name="Swarmd">A build of swarmd; null for Docker alone.</param>
internal sealed record Product(string Name, string? Swarmd)
{
    /// <summary>This build, an earlier one if there is one, and Docker.</summary>
    public static List<Product> All(string swarmd, string? earlier, string docker)
    {
        var products = new List<Product> { new("this build", Path.GetFullPath(swarmd)) };
        if (earlier is not null)
        {
            products.Add(new Product("earlier build", Path.GetFullPath(earlier)));
        }

        products.Add(new Product(docker, null));
        return products;
    }
}
