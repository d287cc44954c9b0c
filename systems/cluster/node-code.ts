/** The parts of a node's `hostMachine` options that follow from its system's definition. */
import type { SystemNode } from '../../nodes/system/system-node.ts'
import type { Gauge, Role, System } from '../../nodes/system/system.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import { addGauges, type GaugeReader } from '../../runtime/host/metrics.ts'
import { passiveService, type PeerService, type PeerServices, type ServiceHost } from '../../runtime/host/services.ts'
import { OutsideService } from '../../runtime/http/outside-service.ts'

export interface NodeCode extends Pick<HostOptions, 'machine' | 'protocol'> {
  readonly services: PeerServices
}

export function nodeCodeOf({ outside = {} }: System, node: SystemNode): NodeCode {
  const { role, setup, protocol } = node
  const callers = Object.entries(outside).map(([name, of]) => [name, new OutsideService(name, of(setup.parameters))])
  // Service names start with a dot, so they cannot collide with a server's name.
  const services = { ...Object.fromEntries(callers), '.status': statusService(role, setup.parameters) }
  return { machine: () => node.machine(), protocol, services }
}

function statusService({ whyNotReady, gauges = {} }: Role, parameters: unknown): PeerService {
  let host: ServiceHost
  const readerOf = ({ help, read, label }: Gauge): GaugeReader => [help, () => read(host.state(), parameters), label]
  const readers = Object.entries(gauges).map(([name, gauge]) => [name, readerOf(gauge)])
  return {
    ...passiveService,
    attach: (attached) => {
      host = attached
    },
    whyNotReady: () => whyNotReady?.(host.state(), parameters),
    addMetrics: (registry) => addGauges(registry, Object.fromEntries(readers)),
  }
}
