using System.Text.Json.Nodes;

namespace SwarmOrleans.Security;

/// <summary>Finds or creates the account of a key.</summary>
internal sealed class AcmeAccount(AcmeTransport transport, AcmeKey key, string email, ExternalAccount? binding)
{
    private const string BindingRequired = "externalAccountRequired";
    private const string BindingFlags = "--acme-eab-key-id and --acme-eab-key-file";

    /// <summary>Returns the account's URL.</summary>
    public async Task<string> OpenAsync(CancellationToken cancellationToken)
    {
        var directory = await transport.DirectoryAsync(cancellationToken);
        try
        {
            if (binding is null && directory.Meta?.ExternalAccountRequired != true)
            {
                return await CreateAsync(directory.NewAccount, cancellationToken);
            }

            // Some CAs accept a binding only once, or only for a few days.
            return await FindAsync(directory.NewAccount, cancellationToken)
                ?? await BindAsync(directory.NewAccount, cancellationToken);
        }
        catch (AcmeException e) when (e.IsRefusal)
        {
            throw new AcmeException(e.Message + RemedyFor(e), e)
            {
                Type = e.Type,
                IsRefusal = true,
                IsAboutAccount = true,
                RetryAfter = e.RetryAfter,
                Status = e.Status,
            };
        }
    }

    private async Task<string?> FindAsync(string url, CancellationToken cancellationToken)
    {
        try
        {
            var request = new JsonObject { ["onlyReturnExisting"] = true };
            return (await transport.PostAsync(url, null, request, cancellationToken)).RequireLocation();
        }
        catch (AcmeException e) when (e is { IsRefusal: true, Type: not "rateLimited" })
        {
            // Not every CA answers accountDoesNotExist. Any other cause also fails the creation.
            return null;
        }
    }

    private async Task<string> BindAsync(string url, CancellationToken cancellationToken)
    {
        if (binding is null)
        {
            throw new AcmeProblem(BindingRequired, "the CA requires an external account binding").ToException();
        }

        try
        {
            return await CreateAsync(url, cancellationToken);
        }
        catch (AcmeException e) when (e is { IsRefusal: true, Type: not "rateLimited" })
        {
            // The order of another host may have used the binding meanwhile.
            if (await FindAsync(url, cancellationToken) is { } created)
            {
                return created;
            }

            throw;
        }
    }

    private async Task<string> CreateAsync(string url, CancellationToken cancellationToken)
    {
        var request = new JsonObject
        {
            ["termsOfServiceAgreed"] = true,
            ["contact"] = email.Length > 0 ? new JsonArray($"mailto:{email}") : [],
        };
        if (binding is not null)
        {
            request["externalAccountBinding"] = key.BindTo(binding, url);
        }

        return (await transport.PostAsync(url, null, request, cancellationToken)).RequireLocation();
    }

    // ZeroSSL has reported a missing contact address as a missing binding.
    private string RemedyFor(AcmeException error) => error.Type switch
    {
        "rateLimited" => "",
        "invalidContact" or "invalidEmail" => "; correct it with swarmctl ingress enable --acme-email",
        BindingRequired when binding is null => $"; run swarmctl ingress enable with {BindingFlags}",
        _ when binding is null => "",
        _ when email.Length == 0 => $"; check {BindingFlags}, and whether the CA needs --acme-email",
        _ => $"; check {BindingFlags}",
    };
}
