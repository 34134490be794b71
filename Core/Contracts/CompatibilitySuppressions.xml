<?xml version="1.0" encoding="utf-8"?>
<!-- https://learn.microsoft.com/dotnet/fundamentals/package-validation/diagnostic-ids -->
<Suppressions xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xmlns:xsd="http://www.w3.org/2001/XMLSchema">
  <Suppression>
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:SwarmOrleans.Contracts.LoginConnector.get_Connect</Target>
    <Left>lib/net11.0/SwarmOrleans.Contracts.dll</Left>
    <Right>lib/net11.0/SwarmOrleans.Contracts.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
  <Suppression>
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:SwarmOrleans.Contracts.LoginConnector.set_Connect(System.Func{System.Net.EndPoint,System.Threading.CancellationToken,System.Threading.Tasks.Task{System.Net.Sockets.Socket}})</Target>
    <Left>lib/net11.0/SwarmOrleans.Contracts.dll</Left>
    <Right>lib/net11.0/SwarmOrleans.Contracts.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
  <Suppression>
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:SwarmOrleans.Contracts.RouteSyntax.NeedsRouteOptions(SwarmOrleans.Contracts.ServiceRoute)</Target>
    <Left>lib/net11.0/SwarmOrleans.Contracts.dll</Left>
    <Right>lib/net11.0/SwarmOrleans.Contracts.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
</Suppressions>