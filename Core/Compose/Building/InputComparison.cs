using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Building;

/// <summary>How the inputs of an image relate to those of a checkout.</summary>
internal enum InputMatch
{
    /// <summary>The image's inputs are unknown, or the files differ and Git cannot say why.</summary>
    Unknown,
    Equal,

    /// <summary>Only uncommitted files differ.</summary>
    Uncommitted,
    OtherSettings,
    OtherFiles,
}

/// <summary>Compares the inputs of builds. Pure.</summary>
internal static class InputComparison
{
    public static bool Fits(this InputMatch match) => match is InputMatch.Equal or InputMatch.Uncommitted;

    /// <summary>Whether the image's files were hashed, and are the checkout's. A commit alone proves nothing.</summary>
    public static bool IsProven(BuildInputs? image, BuildInputs checkout) =>
        image is { Files.Length: > 0, HasExtraArguments: false } && Of(image, checkout) == InputMatch.Equal;

    public static InputMatch Of(BuildInputs? image, BuildInputs checkout)
    {
        if (image is null)
        {
            return InputMatch.Unknown;
        }

        var files = OfFiles(image, checkout);
        return files != InputMatch.OtherFiles && image.Settings != checkout.Settings ? InputMatch.OtherSettings : files;
    }

    private static InputMatch OfFiles(BuildInputs image, BuildInputs checkout)
    {
        if (image.Files.Length > 0 && image.Files == checkout.Files)
        {
            return InputMatch.Equal;
        }

        if (image.CommittedFiles.Length == 0 || checkout.CommittedFiles.Length == 0)
        {
            return InputMatch.Unknown;
        }

        // A step before the build may generate files from sources that are outside the context.
        var mayBeRegenerated = image.UntrackedFiles.Length > 0
            && checkout.UntrackedFiles.Length > 0
            && image.UntrackedFiles != checkout.UntrackedFiles
            && image.Commit != checkout.Commit;
        var hasLostEdits = image.IsEdited && !checkout.IsEdited;
        if (image.CommittedFiles != checkout.CommittedFiles || hasLostEdits || mayBeRegenerated)
        {
            return InputMatch.OtherFiles;
        }

        return image.Files.Length == 0 && !checkout.IsEdited ? InputMatch.Equal : InputMatch.Uncommitted;
    }
}
