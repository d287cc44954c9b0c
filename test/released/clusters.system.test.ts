import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { DhtState } from '../../nodes/dht/state/state.ts'
import { readClient, readParameters, serversHere } from '../../systems/cluster/configuration.ts'
import { readOpenNode } from '../../systems/ring/node-files.ts'
import { readServer } from '../../systems/fixed/server-file.ts'
import { type Layout, dataDirectoryOf, layoutOf } from '../../systems/cluster/layout.ts'
import { openNodeOptions } from '../../systems/ring/open-node.ts'
import { hostMachine, type HostedMachine } from '../../runtime/host/host-machine.ts'
import { reservePorts } from '../support/ports.ts'
import { addressOfUrl } from '../../runtime/net/addresses/node-url.ts'
import { dhtKvSystem } from '../../systems/dht-kv/system.ts'
import { raftKvSystem } from '../../systems/raft-kv-entry.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { running } from '../systems/cluster/support/running.ts'
import { until } from '../runtime/host/support/hosted.ts'
import { pathsIn } from './support/archive.ts'
import { mustRun } from './support/petrel.ts'
import type { Acknowledged } from './support/make-clusters.ts'
import { copyOf, keptJson, present, releasesWithFile, releasesWith, unpacked } from './support/releases.ts'

describe.each(releasesWithFile('raft-kv.json'))('cluster data from %s', (release) => {
  test('raft-kv starts from its disks and has every acknowledged value', { timeout: 120_000 }, async () => {
    const acknowledged = Object.entries(keptJson<Acknowledged>(release, 'raft-kv.json'))
    const folder = copyOf(release, 'raft-kv')
    const ids = clusterIdsIn(folder)
    await listenElsewhere(layoutOf(folder))
    const cluster = running(['up', 'raft-kv', '--directory', folder])
    await cluster.says(/(?:[^]* is up at ){3}/)
    await cluster.says(/leads in term/)
    const get = ([key]: readonly [string, unknown]): string => `get ${JSON.stringify(key)}\n`
    const client = ['client', 'raft-kv', '--directory', folder, '--timeout', '60s']
    const { stdout } = present.run(folder, client, acknowledged.map(get).join(''))
    expect(stdout.trimEnd().split('\n')).toEqual(acknowledged.map(([, value]) => value ?? 'there is nothing'))
    const written = await present.call(folder, [...client, 'cas', 'bird', 'gull', 'petrel'])
    expect(written).toMatchObject({ status: 0, stdout: 'ok\n' })
    cluster.signal('SIGINT')
    expect(await cluster.closed).toBe(0)
    expect(clusterIdsIn(folder)).toMatchObject(ids)
  })

  test(
    'dht-kv starts from its disks, and each node returns every acknowledged value',
    { timeout: 120_000 },
    async () => {
      const acknowledged = Object.entries(keptJson<Acknowledged>(release, 'dht-kv.json'))
      const folder = copyOf(release, 'dht-kv')
      const ids = clusterIdsIn(folder)
      const nodes = await ringAt(layoutOf(folder))
      for (const { port } of nodes) {
        const found = await Promise.all(acknowledged.map(async ([key]) => [key, await valuesAt(port, key)]))
        expect(found).toEqual(acknowledged)
      }
      expect(clusterIdsIn(folder)).toMatchObject(ids)
    },
  )

  test('the configuration files are interpreted as before', () => {
    const raft = layoutOf(copyOf(release, 'raft-kv'))
    const servers = { n1: { host: '127.0.0.1', port: 25_101 }, n3: { host: '127.0.0.1', port: 25_103 } }
    expect(serversHere(raft, raftKvSystem)).toEqual(['n1', 'n2', 'n3'])
    expect(readServer(raft, raftKvSystem, 'n1')).toMatchObject({ node: 'n1', listen: [servers.n1], servers })
    expect(readClient(raft, raftKvSystem, 'c2')).toMatchObject({ node: 'c2', servers })
    expect(readParameters(raft, raftKvSystem)).toMatchObject({
      TIME_TO_RETRY: 10_000,
      SERVER_TIMEOUT: 500,
      HEARTBEAT_TIMEOUT: 75,
      ELECTION_INTERVAL: [400, 800],
    })
    const ring = layoutOf(copyOf(release, 'dht-kv'))
    expect(readOpenNode(ring, dhtKvSystem, 'n2')).toMatchObject({ url: 'http://127.0.0.1:25302', tokens: 4 })
    expect(readParameters(ring, dhtKvSystem)).toMatchObject({ REPLICAS: 3, OWN_WRITES: 1, SUSPECT_AFTER: 1_000 })
  })
})

// Backups and cluster ids arrived in the same release.
describe.each(releasesWith('backups'))('backups and cluster ids from %s', { timeout: 120_000 }, (release) => {
  test.each(['raft-kv', 'dht-kv'])('a backup of %s restores every acknowledged value', async (system) => {
    const acknowledged = Object.entries(keptJson<Acknowledged>(release, `${system}.json`))
    const folder = unpacked(release, 'backups')
    const [port] = await reservePorts(1)
    mustRun(present, folder, `client ${system} verify ${system}.backup`)
    mustRun(present, folder, `setup ${system} --restore ${system}.backup --nodes 1 --base-port ${port} --directory new`)
    const cluster = running(['up', system, '--directory', 'new'], folder)
    await cluster.says(/leads in term|is a member of the ring/)
    if (system === 'dht-kv') {
      const found = await Promise.all(acknowledged.map(async ([key]) => [key, await valuesAt(port!, key)]))
      expect(found).toEqual(acknowledged)
    } else {
      const input = acknowledged.map(([key]) => `get ${JSON.stringify(key)}\n`).join('')
      // The exit code is 1 because some keys were deleted.
      const stdout = mustRun(present, folder, 'client raft-kv --directory new --timeout 60s', { input, exits: 1 })
      expect(stdout.trimEnd().split('\n')).toEqual(acknowledged.map(([, value]) => value ?? 'there is nothing'))
    }
    cluster.signal('SIGINT')
    expect(await cluster.closed).toBe(0)
  })

  test("a server refuses its stored data under another cluster's id", async () => {
    const folder = copyOf(release, 'raft-kv')
    const storedId = clusterIdsIn(folder)['data/n1/cluster.id']!.trim()
    await listenElsewhere(layoutOf(folder))
    writeFileSync(join(folder, 'configuration', 'cluster.id'), `${'c'.repeat(32)}\n`)
    const server = running(['node', 'raft-kv', 'n1', '--directory', folder])
    expect(await server.closed).not.toBe(0)
    expect(server.text()).toContain(storedId.slice(0, 8))
  })
})

/** The contents of each `cluster.id`, by path. Releases before 820a3b31 have none. */
function clusterIdsIn(folder: string): Readonly<Record<string, string>> {
  const paths = pathsIn(folder).filter((path) => path.endsWith('cluster.id'))
  return Object.fromEntries(paths.map((path) => [path, readFileSync(join(folder, path), 'utf8')]))
}

async function valuesAt(port: number, key: string): Promise<readonly string[] | null> {
  const body = JSON.stringify({ type: 'GET', key })
  const response = await fetch(`http://127.0.0.1:${port}`, { method: 'POST', body })
  if (response.status === 404) return null
  const { values } = (await response.json()) as { readonly values: readonly string[] }
  return [...values].sort()
}

/** Replaces the ports in the stored configuration with free ones. */
async function listenElsewhere({ configuration }: Layout): Promise<void> {
  const files = readdirSync(configuration).map((name) => join(configuration, name))
  const texts = files.map((file) => readFileSync(file, 'utf8'))
  const old = [...new Set(texts.flatMap((text) => text.match(/(?<=127\.0\.0\.1:)\d+/g) ?? []))]
  const free = await reservePorts(old.length)
  const portOf = new Map(old.map((port, place) => [port, String(free[place])]))
  for (const [place, file] of files.entries()) {
    writeFileSync(
      file,
      texts[place]!.replaceAll(/(?<=127\.0\.0\.1:)\d+/g, (port) => portOf.get(port)!),
    )
  }
}

interface RingNode {
  readonly port: number
  readonly node: HostedMachine
}

/**
 * Starts the nodes under their stored identities but on free ports, and waits until they form one ring and have their
 * data.
 */
async function ringAt(layout: Layout): Promise<readonly RingNode[]> {
  const names = serversHere(layout, dhtKvSystem)
  const ports = await reservePorts(names.length)
  const places = new Map(names.map((name, place) => [readOpenNode(layout, dhtKvSystem, name).url, ports[place]!]))
  const placeOf = (url: string): Address | undefined => {
    const port = places.get(url)
    return port === undefined ? addressOfUrl(url) : { host: '127.0.0.1', port }
  }
  const nodes: RingNode[] = []
  for (const name of names) {
    const { url, seeds, tokens } = readOpenNode(layout, dhtKvSystem, name)
    const port = places.get(url)!
    const listen = [{ host: '127.0.0.1', port }]
    const parameters = readParameters(layout, dhtKvSystem)
    const made = { url, listen, seeds, tokens, parameters, dataDirectory: dataDirectoryOf(layout, name) }
    const peers = Object.fromEntries(seeds.filter((seed) => seed !== url).map((seed) => [seed, placeOf(seed)!]))
    const node = await hostMachine({ ...openNodeOptions(dhtKvSystem, made, {}), placeOf, peers })
    onTestFinished(async () => void (await node.kill()))
    nodes.push({ port, node })
  }
  const states = (): readonly DhtState[] => nodes.map(({ node }) => node.state() as DhtState)
  const isWhole = ({ history, inForce, strays }: DhtState): boolean =>
    history.members.size === nodes.length && inForce.length === 1 && strays.size === 0
  await until(
    () => states().every(isWhole),
    () => states().map(({ standing, inForce, strays }) => [standing, inForce.length, strays.size]),
  )
  return nodes
}
