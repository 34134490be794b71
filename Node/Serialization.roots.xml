<!--
  All of Orleans.Serialization but its four serializer classes, whose methods are only called directly.
  For each kind of buffer that those accept, the compiler would generate every codec again.
-->
<linker>
  <assembly fullname="Orleans.Serialization">
    <type fullname="OrleansCodeGen.*" />
    <type fullname="Orleans.Serialization.*.*" />
    <type fullname="Orleans.Serialization.*Codec" />
    <type fullname="Orleans.Serialization.*Exception*" />
    <type fullname="Orleans.Serialization.*Holder*" />
    <type fullname="Orleans.Serialization.Serialization*" />
    <type fullname="Orleans.Serialization.ValueTypeSerializer*" />
  </assembly>
</linker>
