using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;
using SwarmOrleans.Utilities.Texts;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Images;

/// <summary>The blobs of a manager that has answered.</summary>
public sealed record BlobHolder(string Name, Func<ImageBlob, bool> Has);

/// <summary>The problems of the image store: missing layers, and its quota. Pure.</summary>
public static class ImageProblems
{
    private const double NearlyFull = 0.8;

    // A manager copies new images in the background.
    private static readonly TimeSpan CopyDelay = TimeSpan.FromMinutes(10);

    /// <summary>Assesses all images of a view that is older than the holders' answers.</summary>
    public static IEnumerable<Symptom> Of(StoreView view, IReadOnlyList<BlobHolder> holders)
    {
        foreach (var image in view.All<StoredImage>())
        {
            var lacking = holders.Where(holder => !image.Blobs.All(holder.Has)).Select(holder => holder.Name).ToList();
            if (lacking.Count > 0)
            {
                yield return SymptomOf(view, image, holders, lacking) with { Id = $"image/{image.Id}" };
            }
        }
    }

    /// <summary>Warns before pushes are refused. Images that a push would remove do not count.</summary>
    public static IEnumerable<Symptom> OfQuota(StoreView view, DateTimeOffset now)
    {
        var quota = ImageQuota.Of(view.Cluster);
        var used = ImageQuota.UsedIn(view);
        if (used < quota * NearlyFull)
        {
            yield break;
        }

        var retention = new ImageRetention(view, now);
        var kept = used - retention.ToFree(long.MaxValue, isLeased: _ => false).Bytes;
        if (kept >= quota * NearlyFull)
        {
            var cause = $"its kept images use {ByteSize.Format(kept)} of the image quota of {ByteSize.Format(quota)}, "
                + "beyond which pushes are refused";
            var unused = retention.KeptUnused().Count();
            yield return new Symptom(
                ProblemKinds.ImageQuota,
                Severity.Warning,
                ProblemObjects.Cluster,
                cause,
                Remedy.Run("raise the quota", $"cluster update default --image-quota {CommandWords.OfSize(2 * kept)}"),
                Remedy.Run("make room", "image prune --all").Losing($"the unused images ({unused})").If(unused > 0));
        }
    }

    private static Symptom SymptomOf(
        StoreView view, StoredImage image, IReadOnlyList<BlobHolder> holders, List<string> lacking)
    {
        var users = view.Services.HoldingKey(StoreKeys.UseOfImage(image.Id))
            .Where(service => SwarmImage.Of(service.Spec.Task.Container?.Image)?.Id == image.Id)
            .ToList();
        if (image.Origins.Count > 0)
        {
            users = [.. new ImageUses(view).ServicesOf(image).Select(view.FindByName<Service>).OfType<Service>()];
        }

        var subject = new ProblemObject
        {
            Type = ProblemObject.Types.Type.Image,
            Id = image.Id,
            Name = image.Name,
            Stack = ProblemObjects.StackOf(users.FirstOrDefault()),
        };
        var version = image.Tags.Count > 0 ? $"tag {image.Tags[0]}" : ImageManifest.Abbreviate(image.Digest);
        if (image.Blobs.All(blob => holders.Any(holder => holder.Has(blob))))
        {
            var names = string.Join(", ", lacking.Order(StringComparer.Ordinal));
            var where = $"{version} has no complete copy on {names}";
            var remedy = Remedy.Manual($"free disk space on {names}, or fix the error in the swarmd log there");
            return new Symptom(ProblemKinds.ImageCopies, Severity.Warning, subject, where, remedy)
            {
                Delay = CopyDelay,
            };
        }

        var managers = holders.Count < view.Count<Manager>() ? "reachable manager" : "manager";
        var effect = users.Count > 0 ? "nodes without it cannot start its tasks" : "no service runs it";
        if (users.Count > 0 && image.Origins.Count > 0)
        {
            effect = "nodes without it need its registry";
        }

        var cause = $"no {managers} has all layers of {version}, and {effect}";
        var severity = users.Count > 0 ? Severity.Warning : Severity.Advice;
        var absent = view.All<Manager>().Where(m => holders.All(holder => holder.Name != view.NodeName(m.Id))).ToList();
        var start = Remedy.Manual($"start or reconnect {string.Join(", ", absent.Select(m => view.NodeName(m.Id)))}");
        var push = image.Origins.Count > 0
            ? Remedy.Manual("deploy the stack again with --store-images")
            : Remedy.Manual("push it again with \"swarmctl image push\" or \"swarmctl compose up --build\"");
        var isIncomplete = holders.Count < view.Count<Manager>();
        return new Symptom(ProblemKinds.ImageLost, severity, subject, cause, start.If(isIncomplete), push)
        {
            CausedBy = [.. absent.Select(manager => ProblemIds.OfManager(manager.Id))],
        };
    }
}
