using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Web.Access;

namespace SwarmOrleans.Web.Pages;

/// <summary>Renders pages to HTML. Razor escapes all text.</summary>
internal sealed class PageRenderer(PageTable table, IServiceProvider services, ILoggerFactory loggers)
{
    /// <summary>Renders the part of a page that updates live.</summary>
    public async Task<(PageContent Content, string Html)> RenderAsync(PageRequest request, CancellationToken cancellationToken)
    {
        var content = await table.FindAsync(request, cancellationToken);
        return (content, await RenderAsync(content.Component, content.Parameters));
    }

    /// <summary>Answers with a whole page.</summary>
    public async Task AnswerAsync(HttpContext context)
    {
        var user = AuthenticationMiddleware.UserOf(context);
        var path = context.Request.Path.Value ?? "/";
        var request = new PageRequest(path, context.Request.QueryString.ToString(), user.IsOperator, user.Stacks);
        var content = await table.FindAsync(request, context.RequestAborted);
        context.Response.StatusCode = content.Status;
        await WriteAsync(context, content, user);
    }

    /// <summary>Writes a page into its frame.</summary>
    /// <param name="context">The request.</param>
    /// <param name="content">The page.</param>
    /// <param name="user">The user; null before login.</param>
    public async Task WriteAsync(HttpContext context, PageContent content, ConsoleUser? user)
    {
        var html = await RenderAsync(typeof(Frame), new()
        {
            [nameof(Frame.Title)] = content.Title,
            [nameof(Frame.ConsoleUser)] = user,
            [nameof(Frame.IsLive)] = user is not null && content.IsLive,
            [nameof(Frame.Path)] = context.Request.Path.Value,
            [nameof(Frame.Body)] = (MarkupString)await RenderAsync(content.Component, content.Parameters),
        });
        context.Response.ContentType = "text/html; charset=utf-8";
        await context.Response.WriteAsync("<!DOCTYPE html>\n" + html, context.RequestAborted);
    }

    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "This assembly is compiled whole.")]
    private async Task<string> RenderAsync(Type component, Dictionary<string, object?> parameters)
    {
        await using var renderer = new HtmlRenderer(services, loggers);
        return await renderer.Dispatcher.InvokeAsync(async () =>
            (await renderer.RenderComponentAsync(component, ParameterView.FromDictionary(parameters))).ToHtmlString());
    }
}
