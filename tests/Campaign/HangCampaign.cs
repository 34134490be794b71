using System.Globalization;
using Grpc.Core;
using SwarmOrleans.Campaign.Managers;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Campaign;

/// <summary>The leader's disk hangs, while its network and its processor are well: it must not lead for long.</summary>
internal static class HangCampaign
{
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Recovery = TimeSpan.FromMinutes(1);

    /// <summary>Hangs the disk until another manager accepts a write, then lets it go on.</summary>
    /// <returns>True when that was soon enough.</returns>
    public static async Task<bool> RunAsync(Swarm swarm)
    {
        var wedged = await swarm.LeaderAsync() ?? throw new CampaignException("nobody leads");
        var client = swarm.Clients.First(c => c.Machine != wedged);
        var begin = TimeProvider.System.GetTimestamp();
        wedged.Disk.Stall();
        var isAccepted = false;
        try
        {
            while (!isAccepted && TimeProvider.System.GetElapsedTime(begin) < MaxPause)
            {
                isAccepted = await WriteAsync(client);
            }
        }
        finally
        {
            wedged.Disk.Resume();
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"the disk of the leader, {wedged.Name}, hung; {(isAccepted ? "the next write was accepted after" : "no write was accepted within")} {TimeProvider.System.GetElapsedTime(begin).TotalSeconds:F1} s"));
        await swarm.ReadyAsync(Recovery);
        return isAccepted;
    }

    private static async Task<bool> WriteAsync(ManagerClient client)
    {
        try
        {
            var spec = new ConfigSpec { Annotations = new Annotations { Name = "after" }, Data = Google.Protobuf.ByteString.CopyFromUtf8("x") };
            await client.Control.CreateConfigAsync(new CreateConfigRequest { Spec = spec }, deadline: ManagerClient.Deadline);
            return true;
        }
        catch (RpcException e)
        {
            // One that was given up may have been done.
            return e.StatusCode == StatusCode.AlreadyExists;
        }
    }
}
