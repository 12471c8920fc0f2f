using System.Diagnostics.CodeAnalysis;

namespace Clarion.Kubernetes.Client;

/// <summary>The result of an API request: either a value or an <see cref="ApiError"/>.</summary>
public readonly struct ApiResult<T>
    where T : notnull
{
    private readonly T? value;

    private ApiResult(T? value, ApiError? error)
    {
        this.value = value;
        Error = error;
    }

    public ApiError? Error { get; }

    public bool IsSuccess => Error is null;

    /// <summary>Gets the value. Use this only where a failure would be a bug.</summary>
    /// <exception cref="InvariantException">The request failed.</exception>
    public T ValueOrThrow =>
        TryGet(out var result, out var error) ? result : throw new InvariantException(error.Message);

    public static ApiResult<T> Success(T value) => new(value, null);

    public static ApiResult<T> Failure(ApiError error) => new(default, error);

    public bool TryGet([NotNullWhen(true)] out T? value, [NotNullWhen(false)] out ApiError? error)
    {
        value = this.value;
        error = Error;
        return error is null;
    }
}

/// <summary>The result value of a request whose response body is ignored.</summary>
public readonly record struct Unit;
