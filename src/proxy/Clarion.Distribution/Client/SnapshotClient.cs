using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text.Json;
using System.Threading.Channels;
using Clarion.Hosting.Loops;
using Clarion.Routing.Distribution;
using Microsoft.Extensions.Logging;

namespace Clarion.Distribution.Client;

/// <summary>
/// Receives snapshot changes from the gateway controllers and acknowledges them. Any replica can serve the proxy, but
/// only the leader writes status. While it is connected to another replica, the client therefore keeps looking for the
/// leader. <see cref="SnapshotMessages"/> describes the protocol.
/// </summary>
/// <param name="pod">The name of the proxy's pod.</param>
public sealed class SnapshotClient(ControllerConnector connector, string pod, TimeProvider time, ILogger logger)
{
    /// <summary>The time between two attempts to reach the leader.</summary>
    private static readonly TimeSpan LeaderSearchInterval = TimeSpan.FromSeconds(1);

    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5));

    private readonly ErrorThrottle errors = new(time, logger);

    /// <summary>Wakes the task that sends reports. A capacity of one coalesces several reports into the last.</summary>
    private readonly Channel<bool> reportSignal = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private volatile ProxyReport report = new(pod, "", []);
    private int failureCount;

    /// <summary>
    /// The part errors of the last acknowledgment, which have all been logged. The configuration bounds their number.
    /// They bypass <see cref="errors"/>, whose limit would let one tenant's errors hide all others.
    /// </summary>
    private HashSet<ProxyError> loggedPartErrors = [];

    /// <summary>The <see cref="TimeProvider"/> timestamp at which all part errors were last logged.</summary>
    private long partErrorsLoggedAt = time.GetTimestamp();

    /// <summary>Reports that a version is in effect, except for the parts that the errors name.</summary>
    public void Acknowledge(string version, IReadOnlyList<ProxyError> partErrors)
    {
        if (time.GetElapsedTime(partErrorsLoggedAt) >= ErrorThrottle.Interval)
        {
            loggedPartErrors.Clear();
            partErrorsLoggedAt = time.GetTimestamp();
        }

        foreach (var error in partErrors.Where(loggedPartErrors.Add))
            Log.PartNotApplied(logger, error.Subject, error.Message);
        loggedPartErrors = [.. partErrors];
        SetReport(new ProxyReport(pod, version, partErrors));
    }

    /// <summary>Reports that a change could not be applied, and requests a complete snapshot.</summary>
    public void Reject(Exception exception)
    {
        if (errors.ShouldLog(exception.Message))
            Log.SnapshotApplyFailed(logger, exception);
        SetReport(report with { Version = "", Rejection = exception.Message });
    }

    /// <summary>Receives changes until canceled, and reconnects after every failure.</summary>
    /// <param name="onMessage">
    /// Called on the thread pool for each change, and with null for each heartbeat. It calls <see cref="Acknowledge"/>
    /// and returns true, or calls <see cref="Reject"/> and returns false.
    /// </param>
    public async Task RunAsync(Func<SnapshotChange?, Task<bool>> onMessage, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var connection = await connector.ConnectAsync(cancellationToken);
                while (connection is not null)
                    connection = await FollowAsync(connection, onMessage, cancellationToken);
            }
            catch (Exception exception) when (IsConnectionFailure(exception))
            {
                LogConnectionFailure(exception);
            }

            await Task.Delay(Backoff.GetDelay(++failureCount), time, cancellationToken);
        }
    }

    private static bool IsConnectionFailure(Exception exception) => exception
        is IOException or InvalidDataException or AuthenticationException or CryptographicException;

    /// <summary>Receives changes through one connection, and closes it.</summary>
    /// <returns>A connection to the leader to continue with, or null after a rejected change.</returns>
    private async Task<ControllerConnection?> FollowAsync(
        ControllerConnection connection,
        Func<SnapshotChange?, Task<bool>> onMessage,
        CancellationToken cancellationToken)
    {
        ControllerConnection? leader = null;
        Func<CancellationToken, Task>[] operations =
        [
            token => SendReportsAsync(connection.Stream, token),
            token => ReceiveChangesAsync(connection.Stream, onMessage, token),
            async token =>
            {
                // A controller closes the connection when its certificate expires, so replace the connection earlier.
                if (connection.IsLeader)
                    await connector.WaitForRenewalAsync(connection, token);
                leader = await FindLeaderAsync(token);
            },
        ];
        await using (connection.Stream)
        {
            try
            {
                await Supervisor.RunTogetherAsync(cancellationToken, operations);
            }
            catch (Exception exception) when (exception is OperationCanceledException
                || (leader is not null && IsConnectionFailure(exception)))
            {
                // The first operation that ends cancels the others.
            }
        }

        if (cancellationToken.IsCancellationRequested && leader is not null)
            await leader.Stream.DisposeAsync();
        cancellationToken.ThrowIfCancellationRequested();
        return leader;
    }

    private async Task ReceiveChangesAsync(
        Stream stream, Func<SnapshotChange?, Task<bool>> onMessage, CancellationToken cancellationToken)
    {
        try
        {
            while (await onMessage(await SnapshotMessages.ReceiveAsync(
                stream, SnapshotJson.Default.SnapshotChange, SnapshotMessages.MaxSnapshotBytes, time,
                cancellationToken)))
                failureCount = 0;
        }
        catch (InvalidDataException exception)
        {
            // Fail closed: the message could restrict any of the traffic that the current version allows.
            if (exception.InnerException is JsonException && report.Version.Length > 0)
            {
                Log.SnapshotUnreadable(logger, exception.Message);
                await onMessage(new SnapshotChange(null, "", [], []));
            }

            // The next connection starts with this report.
            SetReport(report with { Rejection = exception.Message });
            throw;
        }
    }

    /// <summary>
    /// Sends each new report, and repeats the last one as a heartbeat. This continues while a change is being applied,
    /// so the controller can distinguish a stuck proxy from an unreachable one.
    /// </summary>
    private async Task SendReportsAsync(Stream stream, CancellationToken cancellationToken)
    {
        await using var heartbeat = time.CreateTimer(
            _ => reportSignal.Writer.TryWrite(true), null, SnapshotMessages.HeartbeatInterval,
            SnapshotMessages.HeartbeatInterval);
        while (true)
        {
            var message = SnapshotMessages.Encode(report with { Format = SnapshotFormat.Current });
            await stream.WriteAsync(message, cancellationToken);
            await reportSignal.Reader.ReadAsync(cancellationToken);
        }
    }

    private async Task<ControllerConnection> FindLeaderAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(LeaderSearchInterval, time, cancellationToken);
            try
            {
                var connection = await connector.ConnectAsync(cancellationToken);
                if (connection.IsLeader)
                    return connection;
                await connection.Stream.DisposeAsync();
            }
            catch (Exception exception) when (IsConnectionFailure(exception))
            {
                LogConnectionFailure(exception);
            }
        }
    }

    private void SetReport(ProxyReport next)
    {
        report = next.Truncate();
        reportSignal.Writer.TryWrite(true);
    }

    private void LogConnectionFailure(Exception exception)
    {
        if (errors.ShouldLog(exception.Message))
            Log.ControllerUnreachable(logger, connector.Address, exception.Message.TrimEnd('.'));
    }
}
