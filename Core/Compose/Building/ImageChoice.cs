namespace SwarmOrleans.Compose.Building;

/// <summary>Where a deployment gets the image of a service with a build.</summary>
internal enum ImageSource
{
    Deployed,
    Local,
    Build,
}

/// <summary>Chooses between the deployed image, the local engine's, and a build. Pure.</summary>
/// <param name="Deployed">How the deployed image compares with the checkout; null if there is none.</param>
/// <param name="Local">The same for the local engine's image.</param>
internal sealed record ImageChoice(InputMatch? Deployed, InputMatch? Local)
{
    /// <summary><c>compose build</c> has made the local image, and these services have not had it yet.</summary>
    public bool IsRequested { get; init; }

    /// <summary>Another tool has made the local image, after the checkout's commit and the deployed image.</summary>
    public bool IsRecentAndForeign { get; init; }

    /// <summary>The local image is the deployed one, and no input has been committed since.</summary>
    public bool IsDeployedFromHere { get; init; }

    /// <summary>The deployed image is later than the local one.</summary>
    public bool IsSuperseded { get; init; }

    public ImageSource Decide()
    {
        var isStale = IsSuperseded && Deployed == InputMatch.Equal && Local != InputMatch.Equal;
        if (IsRequested && Local != InputMatch.OtherFiles && !isStale)
        {
            return ImageSource.Local;
        }

        if (IsRecentAndForeign && Deployed is null or InputMatch.Unknown or InputMatch.Uncommitted)
        {
            return ImageSource.Local;
        }

        if (Deployed?.Fits() == true || (Deployed == InputMatch.Unknown && IsDeployedFromHere))
        {
            return ImageSource.Deployed;
        }

        return Local?.Fits() == true ? ImageSource.Local : ImageSource.Build;
    }
}
