/** The option `--monitoring` of `petrel setup`, for all five systems. */
import type { Address } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import type { Layout } from '../../systems/cluster/layout.ts'
import { grafanaAccountFileOf } from '../../systems/compose/monitoring/monitoring.ts'

const MAX_PORT = 65_535

export interface MonitoringFlags {
  readonly compose?: boolean
  readonly monitoring?: boolean
}

/** Where to publish Grafana: at the port after the system's last. Undefined without monitoring. */
export function planGrafana({ monitoring }: MonitoringFlags, last: Address): Address | undefined {
  if (monitoring !== true) return undefined
  if (last.port === MAX_PORT) throw new UsageError('bad-option', 'No port is left for Grafana. Lower --base-port.')
  return { host: last.host, port: last.port + 1 }
}

export function describeGrafana(layout: Layout, grafana: Address | undefined): readonly string[] {
  if (grafana === undefined) return []
  return [`  dashboard: ${nodeUrl(grafana, 'http')}, with the login in ${grafanaAccountFileOf(layout)}`]
}
