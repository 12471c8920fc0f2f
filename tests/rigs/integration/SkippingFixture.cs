using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration;

/// <summary>
/// The base class of fixtures that need a tool during initialization. xUnit reports every exception from a fixture as
/// a failure, so this class defers the skip until a test uses the fixture.
/// </summary>
public abstract class SkippingFixture : IAsyncLifetime
{
    private MissingPrerequisiteException? missingPrerequisite;

    public async ValueTask InitializeAsync()
    {
        try
        {
            await StartAsync();
        }
        catch (MissingPrerequisiteException exception)
        {
            missingPrerequisite = exception;
        }
    }

    public abstract ValueTask DisposeAsync();

    protected abstract Task StartAsync();

    /// <summary>Returns a value that <see cref="StartAsync"/> has prepared, or skips the calling test.</summary>
    protected T GetOrSkip<T>(T? value)
        where T : class => missingPrerequisite is null ? value! : throw missingPrerequisite;
}
