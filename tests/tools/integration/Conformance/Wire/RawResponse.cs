using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Clarion.Tests.Integration.Conformance.Wire;

/// <summary>An HTTP response from the API server.</summary>
internal sealed record RawResponse(
    int Code, string Text, HttpResponseHeaders Headers, HttpContentHeaders ContentHeaders)
{
    private JsonNode? body;

    /// <summary>Gets the body, parsed as JSON.</summary>
    public JsonNode Body => body ??= Parse();

    /// <summary>Gets the media type, including its parameters.</summary>
    public string? ContentType => ContentHeaders.ContentType?.ToString();

    /// <summary>Returns the value at a path in the body as text, or null if there is none.</summary>
    public string? GetText(params ReadOnlySpan<string> path) => Body.GetText(path);

    /// <summary>Returns the comma-separated values of a header, or null if the header is missing.</summary>
    public string? GetHeader(string name) =>
        Headers.TryGetValues(name, out var values) ? string.Join(", ", values) : null;

    /// <summary>Asserts the HTTP status code and returns this response.</summary>
    public RawResponse AssertStatus(int code)
    {
        Assert.True(Code == code, $"Expected status {code} but received {Code}: {Text}");
        return this;
    }

    /// <summary>
    /// Asserts that the body is a failure Status with the given code and reason, and returns this response.
    /// </summary>
    public RawResponse AssertFailure(int code, string reason)
    {
        AssertStatus(code);
        Assert.Equal(("Status", "v1", "Failure"), (GetText("kind"), GetText("apiVersion"), GetText("status")));
        Assert.Equal((reason, $"{code}"), (GetText("reason"), GetText("code")));
        return this;
    }

    private JsonNode Parse()
    {
        try
        {
            return JsonNode.Parse(Text)!;
        }
        catch (JsonException)
        {
            throw new InvalidDataException($"The body of the {Code} response is not JSON: {Text}");
        }
    }
}
