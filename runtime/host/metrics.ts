import type { Registry } from 'prom-client'
import type { HostedMachine, HostFigures } from './host-machine.ts'
import type { PeerServices } from './services.ts'

const SYNC_SECONDS = [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1]

/** Defines a counter and reads its values, one per label, from a node's statistics. */
interface CounterSpec {
  readonly name: string
  readonly help: string
  readonly label?: string
  readonly read: (figures: HostFigures) => readonly (readonly [label: string, value: number])[]
}

const one = (read: (figures: HostFigures) => number): CounterSpec['read'] => {
  return (figures) => [['', read(figures)]]
}

const COUNTERS: readonly CounterSpec[] = [
  { name: 'petrel_events_total', help: 'Events handled', read: one(({ events }) => events) },
  { name: 'petrel_handler_seconds_total', help: 'Time in handlers', read: one(({ handlerMs }) => handlerMs / 1000) },
  {
    name: 'petrel_dropped_total',
    help: 'Messages and connections dropped, by reason',
    label: 'reason',
    read: ({ drops }) => [...drops],
  },
  {
    name: 'petrel_notes_total',
    help: 'Events recorded with ctx.note',
    label: 'event',
    read: ({ notes }) => [...notes],
  },
  {
    name: 'petrel_messages_sent_total',
    help: 'Messages put on the wire',
    label: 'transport',
    read: ({ datagrams, streams }) => byTransport(datagrams.sent.messages, streams.sent.messages),
  },
  {
    name: 'petrel_messages_received_total',
    help: 'Valid messages received',
    label: 'transport',
    read: ({ datagrams, streams }) => byTransport(datagrams.received.messages, streams.received.messages),
  },
  {
    name: 'petrel_sent_bytes_total',
    help: 'Bytes put on the wire',
    label: 'transport',
    read: ({ datagrams, streams }) => byTransport(datagrams.sent.bytes, streams.sent.bytes),
  },
  {
    name: 'petrel_received_bytes_total',
    help: 'Bytes taken off the wire',
    label: 'transport',
    read: ({ datagrams, streams }) => byTransport(datagrams.received.bytes, streams.received.bytes),
  },
]

/**
 * Returns Prometheus metrics for a node, its process and its services. Values are read on each scrape, except for sync
 * durations. The client library loads on first use.
 */
export async function metricsOf(node: HostedMachine, services: PeerServices = {}): Promise<Registry> {
  const { Counter, Histogram, Registry: NewRegistry, collectDefaultMetrics } = await import('prom-client')
  const registry = new NewRegistry()
  registry.setDefaultLabels({ node: node.self })
  collectDefaultMetrics({ register: registry })
  for (const { name, help, label, read } of COUNTERS) {
    const counter = new Counter({
      name,
      help,
      labelNames: label === undefined ? [] : [label],
      registers: [],
      collect() {
        this.reset()
        for (const [key, value] of read(node.figures)) this.inc(label === undefined ? {} : { [label]: key }, value)
      },
    })
    registry.registerMetric(counter)
  }
  await addGauges(registry, {
    petrel_longest_handler_seconds: ['The longest handler after the start', () => node.figures.longestHandlerMs / 1000],
    petrel_waiting: ['Outputs waiting for a disk sync', () => node.figures.waiting],
    petrel_connections: ['Stream connections, including those being established', () => node.figures.connections],
  })
  const syncs = new Histogram({
    name: 'petrel_sync_seconds',
    help: 'Disk sync duration',
    buckets: SYNC_SECONDS,
    registers: [registry],
  })
  node.onSynced = (milliseconds) => syncs.observe(milliseconds / 1000)
  for (const service of Object.values(services)) await service.addMetrics?.(registry)
  return registry
}

function byTransport(datagrams: number, streams: number): readonly (readonly [string, number])[] {
  return [
    ['datagram', datagrams],
    ['stream', streams],
  ]
}

/** With a label, `read` returns a number for each of its values. */
export type GaugeReader = readonly [
  help: string,
  read: () => number | ReadonlyMap<string, number>,
  label?: string | undefined,
]

/** Registers gauges, by name, that are read on each scrape. */
export async function addGauges(registry: Registry, gauges: Readonly<Record<string, GaugeReader>>): Promise<void> {
  const { Gauge } = await import('prom-client')
  for (const [name, [help, read, label]] of Object.entries(gauges)) {
    const collect = (): void => {
      const reading = read()
      if (typeof reading === 'number') return gauge.set(reading)
      gauge.reset()
      for (const [labelValue, value] of reading) gauge.labels(labelValue).set(value)
    }
    const labelNames = label === undefined ? [] : [label]
    const gauge: InstanceType<typeof Gauge> = new Gauge({ name, help, labelNames, registers: [], collect })
    registry.registerMetric(gauge)
  }
}
