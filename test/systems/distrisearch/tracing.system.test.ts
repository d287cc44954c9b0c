import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node'
import { expect, onTestFinished, test } from 'vitest'
import { gatewayOf, searchRing } from '../support/search-ring.ts'

test("a search continues the client's trace across all nodes", async () => {
  const exporter = new InMemorySpanExporter()
  const provider = new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] })
  provider.register()
  onTestFinished(() => provider.shutdown())
  // Each file is on one node alone, so a search must ask them all.
  const nodes = await searchRing(3, { replicas: 1 })
  const gateway = await gatewayOf(nodes)
  const traceId = '0af7651916cd43dd8448eb211c80319c'
  for (const url of [nodes[0]!.url, gateway]) {
    exporter.reset()
    const headers = { traceparent: `00-${traceId}-b7ad6b7169203331-01` }
    expect((await fetch(`${url}/api/search?q=gull`, { headers })).status).toBe(200)
    const spans = exporter.getFinishedSpans()
    const search = spans.find(({ name }) => name === 'search')
    expect(search).toMatchObject({
      parentSpanContext: { spanId: 'b7ad6b7169203331' },
      attributes: { 'distrisearch.node': url, 'distrisearch.isWhole': true },
    })
    const looks = spans.filter(({ name }) => name === 'look')
    expect(looks.map(({ attributes }) => attributes['distrisearch.node']).sort()).toEqual(
      nodes.map((node) => node.url).sort(),
    )
    for (const look of looks) expect(look.parentSpanContext!.spanId).toBe(search!.spanContext().spanId)
    expect(new Set(spans.map((span) => span.spanContext().traceId))).toEqual(new Set([traceId]))
  }
})
