import type * as OpenTelemetry from '@opentelemetry/api'
import type { FileAnswer, TraceContext } from '../../nodes/distrisearch/messages/requests.ts'
import { checkPeerVersion } from '../../runtime/installation/optional-peers.ts'
import type { PlainData } from '../../sim/machine/machine.ts'
import type { PeerService } from '../../runtime/host/services.ts'

type Headers = Readonly<Record<string, string | readonly string[] | undefined>>

/**
 * Traces each search with OpenTelemetry: one span on the node that received it, and a child span on each node that
 * searches its index. Does nothing unless the process is started with an OpenTelemetry SDK.
 */
export class SearchTracing implements PeerService {
  private readonly url: string
  private telemetry: typeof OpenTelemetry | undefined

  constructor(url: string) {
    this.url = url
  }

  async start(): Promise<void> {
    try {
      checkPeerVersion('@opentelemetry/api')
    } catch (error) {
      // Another package may have brought that version, and a node works without tracing.
      return process.emitWarning((error as Error).message, 'PetrelWarning')
    }
    this.telemetry = await import('@opentelemetry/api').catch(() => undefined)
  }

  receive(): void {}

  stop(): Promise<void> {
    return Promise.resolve()
  }

  /** Runs `ask` in a span. It must put the trace context into the search request, for the other nodes. */
  async search(headers: Headers, ask: (trace?: TraceContext) => Promise<FileAnswer>): Promise<FileAnswer> {
    if (this.telemetry === undefined) return ask()
    const { context, propagation, SpanKind, SpanStatusCode, trace } = this.telemetry
    // With HTTP instrumentation enabled, the request already has a span.
    const isTraced = trace.getActiveSpan() !== undefined
    const parent = isTraced ? context.active() : propagation.extract(context.active(), headers)
    const span = this.tracer!.startSpan('search', { kind: isTraced ? SpanKind.INTERNAL : SpanKind.SERVER }, parent)
    const carrier: Record<string, string> = {}
    if (span.isRecording()) propagation.inject(trace.setSpan(parent, span), carrier)
    const answer = await ask(Object.keys(carrier).length === 0 ? undefined : carrier)
    const { status, message, hits = [], isWhole = false, unanswered = [] } = answer
    span.setAttributes(this.attributes({ hits: hits.length, isWhole, unanswered: [...unanswered] }))
    if (status !== 200) span.setStatus({ code: SpanStatusCode.ERROR, ...(message === undefined ? {} : { message }) })
    span.end()
    return answer
  }

  /** Records a span when this node searches its index. */
  onNote(event: string, detail: PlainData): void {
    if (event !== 'looks' || this.telemetry === undefined) return
    const { propagation, ROOT_CONTEXT, SpanKind } = this.telemetry
    const parent = propagation.extract(ROOT_CONTEXT, (detail as { readonly trace: TraceContext }).trace)
    const span = this.tracer!.startSpan('look', { kind: SpanKind.SERVER, attributes: this.attributes({}) }, parent)
    // The search is complete once the machine's handler returns.
    queueMicrotask(() => span.end())
  }

  private get tracer() {
    return this.telemetry?.trace.getTracer('petrel')
  }

  private attributes(given: OpenTelemetry.Attributes): OpenTelemetry.Attributes {
    const named = Object.entries({ node: this.url, ...given }).map(([name, value]) => [`distrisearch.${name}`, value])
    return Object.fromEntries(named) as OpenTelemetry.Attributes
  }
}
