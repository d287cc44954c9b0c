/** Adds Prometheus and Grafana to a Compose project. */
import { randomBytes } from 'node:crypto'
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { stringify } from 'yaml'
import type { Address, NodeId } from '../../../sim/machine/machine.ts'
import type { Layout } from '../../cluster/layout.ts'
import { LOGGING, UNPRIVILEGED } from '../service.ts'
import { dashboardOf, DATA_SOURCE } from './dashboard.ts'
import type { Panel } from '../../cluster/system/containers.ts'
import { pathExists } from '../../../runtime/disk/io-error.ts'

/** Joins Grafana to Prometheus, so that Grafana need not be on the nodes' network. */
export const MONITORING_NETWORK = 'monitoring_network'

const FOLDER = 'monitoring'
const ACCOUNT_FILE = 'grafana.env'
const PROMETHEUS_IMAGE = 'prom/prometheus:v3.5.0'
const GRAFANA_IMAGE = 'grafana/grafana:12.4.0'
const PROMETHEUS_PORT = 9090
const GRAFANA_PORT = 3000
/** The dashboards compute rates over a minute, which takes several samples. */
const SCRAPE_INTERVAL = '10s'
const DASHBOARDS = '/etc/grafana/dashboards'

export interface MonitoringPlan {
  readonly system: string
  readonly panels: readonly Panel[]
  /** The address of each node's metrics. */
  readonly targets: ReadonlyMap<NodeId, string>
  readonly nodeNetwork: string
  /** Where Grafana is published. */
  readonly grafana: Address
}

export function grafanaAccountFileOf({ configuration }: Layout): string {
  return join(configuration, ACCOUNT_FILE)
}

/** Writes the configuration of both programs, and returns their services. */
export function writeMonitoring(layout: Layout, plan: MonitoringPlan): Readonly<Record<string, object>> {
  createGrafanaAccount(layout)
  for (const [path, text] of Object.entries(filesOf(plan))) writeReadable(layout.directory, join(FOLDER, path), text)
  const common = { restart: 'unless-stopped', ...UNPRIVILEGED, logging: LOGGING }
  return {
    prometheus: { ...prometheusService(plan), ...common },
    grafana: { ...grafanaService(plan), ...common },
  }
}

/** Prometheus has no login, so it is not published. */
function prometheusService({ nodeNetwork }: MonitoringPlan): object {
  return {
    image: `\${PROMETHEUS_IMAGE:-${PROMETHEUS_IMAGE}}`,
    command: [
      '--config.file=/etc/prometheus/prometheus.yml',
      '--storage.tsdb.path=/prometheus',
      '--storage.tsdb.retention.time=15d',
      '--storage.tsdb.retention.size=1GB',
    ],
    networks: [nodeNetwork, MONITORING_NETWORK],
    volumes: [`./${FOLDER}/prometheus:/etc/prometheus:ro`, 'prometheus:/prometheus'],
  }
}

function grafanaService({ system, grafana }: MonitoringPlan): object {
  return {
    image: `\${GRAFANA_IMAGE:-${GRAFANA_IMAGE}}`,
    env_file: `configuration/${ACCOUNT_FILE}`,
    environment: {
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: `${DASHBOARDS}/${system}.json`,
      GF_ANALYTICS_REPORTING_ENABLED: 'false',
      GF_ANALYTICS_CHECK_FOR_UPDATES: 'false',
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: 'false',
      GF_NEWS_NEWS_FEED_ENABLED: 'false',
    },
    networks: [MONITORING_NETWORK],
    ports: [`${grafana.host}:\${GRAFANA_PORT:-${grafana.port}}:${GRAFANA_PORT}`],
    volumes: [
      `./${FOLDER}/grafana/datasources:/etc/grafana/provisioning/datasources:ro`,
      `./${FOLDER}/grafana/providers:/etc/grafana/provisioning/dashboards:ro`,
      `./${FOLDER}/grafana/dashboards:${DASHBOARDS}:ro`,
      'grafana:/var/lib/grafana',
    ],
  }
}

function filesOf({ system, panels, targets }: MonitoringPlan): Readonly<Record<string, string>> {
  const nodes = [...targets].map(([instance, address]) => ({ targets: [address], labels: { instance } }))
  const dataSource = {
    name: 'Prometheus',
    ...DATA_SOURCE,
    access: 'proxy',
    url: `http://prometheus:${PROMETHEUS_PORT}`,
    isDefault: true,
    jsonData: { timeInterval: SCRAPE_INTERVAL },
  }
  return {
    'prometheus/prometheus.yml': stringify({
      global: { scrape_interval: SCRAPE_INTERVAL },
      scrape_configs: [{ job_name: system, static_configs: nodes }],
    }),
    'grafana/datasources/prometheus.yaml': stringify({ apiVersion: 1, datasources: [dataSource] }),
    'grafana/providers/petrel.yaml': stringify({
      apiVersion: 1,
      providers: [{ name: 'Petrel', type: 'file', options: { path: DASHBOARDS } }],
    }),
    [`grafana/dashboards/${system}.json`]: `${JSON.stringify(dashboardOf(system, panels), null, 2)}\n`,
  }
}

/** An existing password is kept, because Grafana reads it only at its first start. */
function createGrafanaAccount(layout: Layout): void {
  const file = grafanaAccountFileOf(layout)
  if (pathExists(file)) return
  const password = randomBytes(16).toString('hex')
  writeFileSync(file, `GF_SECURITY_ADMIN_USER=admin\nGF_SECURITY_ADMIN_PASSWORD=${password}\n`, { mode: 0o600 })
}

/** Both programs run as users of their own, who could not read files written under a strict umask. */
function writeReadable(directory: string, path: string, text: string): void {
  const file = join(directory, path)
  mkdirSync(dirname(file), { recursive: true })
  chmodSync(dirname(file), 0o755)
  writeFileSync(file, text)
  chmodSync(file, 0o644)
}
