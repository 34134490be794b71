using Microsoft.AspNetCore.Http;

namespace SwarmOrleans.EngineApi.Http;

/// <summary>Parses query parameters, with Docker's two rules for booleans.</summary>
internal static class QueryValues
{
    /// <summary>True for anything but nothing and the words for no.</summary>
    public static bool IsSet(this IQueryCollection query, string name) =>
        query[name].ToString().Trim().ToLowerInvariant() is not ("" or "0" or "no" or "false" or "none");

    /// <summary>True or false, spelt in one of the ways that Go knows.</summary>
    /// <exception cref="ApiException">It is another word.</exception>
    public static bool IsTrue(this IQueryCollection query, string name) => query[name].ToString() switch
    {
        "" or "0" or "f" or "F" or "false" or "FALSE" or "False" => false,
        "1" or "t" or "T" or "true" or "TRUE" or "True" => true,
        var other => throw ApiException.BadRequest($"invalid value for {name}: \"{other}\" is neither true nor false"),
    };

    /// <summary>The version of an object that an update is based on.</summary>
    /// <param name="query">The request's query.</param>
    /// <param name="kind">The name in the error message, such as <c>service version</c>.</param>
    /// <exception cref="ApiException">It is missing or no number.</exception>
    public static Contracts.ObjectVersion Version(this IQueryCollection query, string kind)
    {
        var raw = query["version"].ToString();
        return ulong.TryParse(raw, System.Globalization.NumberStyles.None, System.Globalization.CultureInfo.InvariantCulture, out var index)
            ? new Contracts.ObjectVersion { Index = index }
            : throw ApiException.BadRequest($"invalid {kind} '{raw}': strconv.ParseUint: parsing \"{raw}\": invalid syntax");
    }
}
