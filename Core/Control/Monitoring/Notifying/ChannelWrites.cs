using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>Adds, lists and removes notification channels. No error quotes a URL, which is a secret.</summary>
public sealed class ChannelWrites(ISwarmStore store, IIdSource ids)
{
    private const int MaxChannels = 20;
    private const int MaxUrlLength = 2048;
    private const int MaxLabelLength = 64;

    /// <summary>A channel without its URL.</summary>
    public static ChannelInfo InfoOf(NotificationChannel channel)
    {
        return new ChannelInfo
        {
            Name = channel.Id,
            Format = channel.Format,
            Label = channel.Label,
            Queued = (uint)channel.Queue.Count,
            DeliveredAt = channel.DeliveredAt,
            Error = channel.Error,
        };
    }

    /// <summary>Stores a new channel.</summary>
    /// <exception cref="UseCaseException">The request is invalid, or the name is taken.</exception>
    public async Task<ChannelInfo> AddAsync(AddChannelRequest request, CancellationToken cancellationToken)
    {
        Validate(request);
        var isEmail = request.Format == ChannelFormat.Email;
        var channel = new NotificationChannel
        {
            Id = request.Name,
            Format = request.Format,
            Url = isEmail ? "" : request.Url,
            SmtpUrl = isEmail ? request.Url : "",
            Email = request.Email,
            Label = request.Label,
            Salt = ids.NewId(),
        };
        await store.DecideAsync(await store.ViewAsync(cancellationToken), Create, cancellationToken);
        return InfoOf(channel);

        StoreTransaction Create(StoreView view)
        {
            if (view.Find<NotificationChannel>(request.Name) is not null)
            {
                throw new UseCaseException(UseCaseError.AlreadyExists, $"channel {request.Name} already exists");
            }

            if (view.Count<NotificationChannel>() >= MaxChannels)
            {
                throw UseCaseException.Precondition($"a swarm can have at most {MaxChannels} channels");
            }

            return new StoreTransaction().Create(channel.Clone());
        }
    }

    /// <summary>All channels, by name.</summary>
    public async Task<ListChannelsResponse> ListAsync(CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        var channels = view.All<NotificationChannel>().OrderBy(channel => channel.Id, StringComparer.Ordinal);
        return new ListChannelsResponse { Channels = { channels.Select(InfoOf) } };
    }

    /// <summary>The channel with that name.</summary>
    /// <exception cref="UseCaseException">There is none.</exception>
    public async Task<NotificationChannel> FindAsync(string name, CancellationToken cancellationToken)
    {
        RequireName(name);
        var view = await store.ViewAsync(cancellationToken);
        return view.Find<NotificationChannel>(name) ?? throw UseCaseException.NotFound("channel", name);
    }

    /// <summary>Removes a channel, with the messages that wait for it.</summary>
    /// <exception cref="UseCaseException">There is none with that name.</exception>
    public async Task<ChannelInfo> RemoveAsync(string name, CancellationToken cancellationToken)
    {
        var channel = await FindAsync(name, cancellationToken);
        await store.OrThrowAsync(new StoreTransaction().Remove<NotificationChannel>(name), cancellationToken);
        return InfoOf(channel);
    }

    private static void RequireName(string name)
    {
        if (!Names.IsFileName(name))
        {
            throw UseCaseException.Invalid(
                "name: must be 1 to 64 letters, digits, '-', '_' or '.', and start and end with a letter or digit");
        }
    }

    private static void Validate(AddChannelRequest request)
    {
        RequireName(request.Name);
        if (!Enum.IsDefined(request.Format))
        {
            throw UseCaseException.Invalid("format: must be webhook, slack, discord, ntfy, heartbeat or email");
        }

        if (request.Format == ChannelFormat.Email)
        {
            EmailChannels.Validate(request.Url, request.Email ?? new EmailSettings());
        }
        else
        {
            ValidateHttp(request);
        }

        if (request.Label.Length > MaxLabelLength || request.Label.Any(char.IsControl))
        {
            throw UseCaseException.Invalid($"label: must be one line of at most {MaxLabelLength} characters");
        }
    }

    private static void ValidateHttp(AddChannelRequest request)
    {
        if (request.Email is not null)
        {
            throw UseCaseException.Invalid("email: only the format email takes these settings");
        }

        var isOneWord = !request.Url.Any(c => char.IsWhiteSpace(c) || char.IsControl(c));
        var isHttp = Uri.TryCreate(request.Url, UriKind.Absolute, out var url) && url.Scheme is "http" or "https";
        if (!isOneWord || !isHttp || request.Url.Length > MaxUrlLength)
        {
            throw UseCaseException.Invalid(
                $"url: must be an http or https URL of at most {MaxUrlLength} characters, without white space");
        }

        if (request.Format == ChannelFormat.Ntfy && url!.AbsolutePath.Trim('/').Length == 0)
        {
            throw UseCaseException.Invalid("url: for ntfy, it must end with the topic");
        }
    }
}
