namespace Clarion.Tests.E2E.Sites;

/// <summary>The page on which a navigation ended.</summary>
/// <param name="Url">The URL after all redirects.</param>
/// <param name="Status">The HTTP status code.</param>
/// <param name="Text">The visible text.</param>
/// <param name="PasswordPrompts">How often the provider requested the password on the way.</param>
internal sealed record BrowserPage(string Url, int Status, string Text, int PasswordPrompts);
