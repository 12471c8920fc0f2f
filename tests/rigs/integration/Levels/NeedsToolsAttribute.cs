namespace Clarion.Tests.Integration.Levels;

/// <summary>Marks tests that need more than the .NET SDK: another program, a downloaded file or root.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class NeedsToolsAttribute : FullLevelAttribute;
