export default function tearDown() {
  return globalThis.tradewindTestServer.stop();
}
