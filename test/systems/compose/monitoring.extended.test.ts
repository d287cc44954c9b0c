import { expect, test, vi } from 'vitest'
import { fetchOnce } from '../../support/fetch-once.ts'
import { commandsIn, deploy, type Deployed, LONG, PATIENT, RUNS_ALL } from './deployed.ts'

interface Series {
  readonly metric: Readonly<Record<string, string>>
  readonly value: readonly [time: number, value: string]
}

/** Each system has its flags and its nodes. */
const SYSTEMS = [
  ['raft-kv', '--nodes 3', 'n1 n2 n3'],
  ['dht-kv', '', 'n1 n2 n3'],
  ['distrisearch', '', 'gateway n1 n2 n3'],
  ['coffee-shop', '--workers 1 --revive-containers --monitors 1', 'broker gateway monitor-1 supervisor worker-1'],
  ['bike-rides', '--workers 1 --rabbitmq', 'gateway worker-1'],
]

/** Asks for the gateway's metrics from a new container on one of the project's networks. */
async function scrapeGatewayFrom(site: Deployed, network: string): Promise<string> {
  const { networks } = JSON.parse(await site.compose('config', '--format', 'json'))
  const script =
    "fetch('http://gateway:9101/metrics').then(({ status }) => status, ({ cause }) => cause.code).then(console.log)"
  const options = ['--network', networks[network].name, '--name', network, process.env['NODE_IMAGE']!]
  await site.docker('run', '--detach', ...options, 'node', '-e', script)
  await site.docker('wait', network)
  return site.docker('logs', network).finally(() => site.docker('rm', network))
}

test.runIf(RUNS_ALL).each(SYSTEMS)(
  'Prometheus scrapes every node of %s, and each panel has data',
  LONG,
  async (system, flags, nodes) => {
    const site = await deploy(system, '--monitoring', flags)
    for (const command of commandsIn(site.printed).slice(1)) await site.shell(command)
    const [, grafana] = /dashboard: (\S+),/.exec(site.printed)!
    const ask = async (path: string) => JSON.parse(await (await fetchOnce(grafana + path)).text())
    const query = async (text: string): Promise<Series[]> =>
      (await ask(`/api/v1/query?query=${encodeURIComponent(text)}`)).data.result
    const { panels } = await ask('/')
    expect(panels.length).toBeGreaterThan(5)
    await vi.waitFor(
      async () => {
        // A rate needs a search between two scrapes.
        if (system === 'distrisearch') await site.shell('petrel client distrisearch search gull || true')
        expect((await query('up == 1')).map(({ metric }) => metric['instance']).sort()).toEqual(nodes.split(' '))
        for (const { targets } of panels) {
          const values = (await query(targets[0].expr)).map(({ value }) => Number(value[1]))
          expect(values.length > 0 && values.every(Number.isFinite), `${targets[0].expr} gives [${values}]`).toBe(true)
        }
      },
      { ...PATIENT, interval: 2_000 },
    )
    if (system !== 'distrisearch') return
    expect(await scrapeGatewayFrom(site, 'internal_network')).toBe('200')
    expect(await scrapeGatewayFrom(site, 'client_network')).toBe('ECONNREFUSED')
  },
)
