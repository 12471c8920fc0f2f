using Clarion.Hosting.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging;

namespace Clarion.Tests.Integration.Hosting.Http;

public sealed class KestrelHostTests
{
    [Theory]
    [InlineData("")]
    [InlineData("ASPNETCORE_")]
    [InlineData("DOTNET_")]
    public async Task Host_ignores_environment_variables(string prefix)
    {
        const string Key = "KestrelHostTestsSetting";
        Environment.SetEnvironmentVariable(prefix + Key, "value");
        try
        {
            await using var application = KestrelHost.CreateBuilder(_ => { }).Build();
            Assert.Null(application.Configuration[Key]);
        }
        finally
        {
            Environment.SetEnvironmentVariable(prefix + Key, null);
        }
    }

    [Fact]
    public async Task Host_does_not_handle_signals_or_write_logs()
    {
        await using var application = KestrelHost.CreateBuilder(_ => { }).Build();
        Assert.IsNotType<ConsoleLifetime>(application.Services.GetRequiredService<IHostLifetime>());
        Assert.Empty(application.Services.GetServices<ILoggerProvider>());
    }
}
