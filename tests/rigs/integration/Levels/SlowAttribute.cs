namespace Clarion.Tests.Integration.Levels;

/// <summary>Marks tests that compute for more than about two seconds, or wait for ten.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class SlowAttribute : FullLevelAttribute;
