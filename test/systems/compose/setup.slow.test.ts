import {
  chmodSync,
  existsSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { writeBackup } from '../../../systems/cluster/backup-file.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { execFileSync } from '../../support/child-process.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

async function setUp(folder: string, words: string): Promise<string> {
  const outcome = await petrelInProcess(folder, `setup ${words} --compose --directory .`.split(' '))
  expect(outcome).toMatchObject({ status: 0, stderr: '' })
  return readFileSync(join(folder, 'compose.yaml'), 'utf8')
}

test('DistriSearch publishes only its gateway, and its image has working code and no key', async () => {
  const folder = temporaryFolder()
  const text = await setUp(folder, 'distrisearch --base-port 7555')
  const { services, networks } = parse(text)
  expect(text.match(/ports:\n.*/g)).toEqual([expect.stringContaining('127.0.0.1:7555:8080')])
  expect(services.n1.networks).toEqual(['internal_network'])
  expect(networks.internal_network).toEqual({ internal: true })
  const context = join(folder, services.init.build.context)
  expect(readdirSync(context)).toEqual(['Dockerfile', 'petrel'])
  const command = [join(context, 'petrel/bin/petrel.js'), 'setup', 'distrisearch']
  expect(execFileSync(process.execPath, command, { cwd: folder, encoding: 'utf8' })).toContain('is set up')

  for (const [words, advice] of [
    ['up distrisearch', 'compose.yaml up'],
    ['client distrisearch status', 'exec n1 petrel client distrisearch status'],
    ['setup distrisearch --force', 'Add --compose'],
  ] as const) {
    const outcome = await petrelInProcess(folder, `${words} --directory .`.split(' '))
    expect(outcome).toMatchObject({ status: 64, stderr: expect.stringContaining(advice) })
  }
})

test("the engine's socket is mounted only on request, and a second setup keeps the password and port", async () => {
  const folder = temporaryFolder()
  const urlFile = join(folder, 'configuration/broker.url')
  const first = await setUp(folder, 'coffee-shop --rabbitmq --revive-containers --base-port 9555')
  const url = readFileSync(urlFile, 'utf8')
  expect(first.match(/ENGINE_SOCKET/g)).toHaveLength(1)
  expect(first).not.toContain(new URL(url).password)
  expect(statSync(urlFile).mode & 0o077).toBe(0)

  const second = await setUp(folder, 'coffee-shop --force --rabbitmq --scale filter=3')
  expect(second).not.toMatch(/docker\.sock|monitor/)
  expect(readFileSync(urlFile, 'utf8')).toBe(url)
  expect(parse(second)).toMatchObject({
    name: parse(first).name,
    services: { rabbitmq: {}, 'filter-3': { restart: 'unless-stopped' }, gateway: { ports: ['127.0.0.1:9555:7101'] } },
  })
})

test.each([
  ['coffee-shop --rabbitmq', 'needs --compose', {}],
  ['coffee-shop --compose --monitors 3', 'gives root', {}],
  ['coffee-shop --compose --revive-containers --monitors 0', 'at least one monitor', {}],
  ['coffee-shop --compose --broker amqp://localhost:1', 'Containers cannot reach', {}],
  ['raft-kv --compose --revive-containers', 'does not apply', {}],
  ['raft-kv --monitoring', 'needs --compose', {}],
  ['coffee-shop --monitoring', 'needs --compose', {}],
  ['coffee-shop --compose --monitoring --base-port 65535', 'No port is left', {}],
  ['distrisearch --folder .', 'needs --compose', {}],
  ['distrisearch --compose --folder missing', 'no such folder', {}],
  ['distrisearch --compose --folder .', 'contains the cluster key', {}],
  ['distrisearch --compose --nodes 1 --folder a --folder b', '--nodes 2', { 'a/1': '', 'b/1': '' }],
  ['distrisearch --compose --restore saved', 'petrel client distrisearch restore saved', {}],
  ['dht-kv --compose --folder .', 'does not apply', {}],
  ['raft-kv --compose --clients 0', 'needs a client', {}],
  ['dht-kv --compose --force', 'was not written with --compose', { 'compose.yaml': 'services: {}' }],
])('setup %s is refused and writes nothing', async (words, advice, files) => {
  const folder = temporaryFolder(files)
  const outcome = await petrelInProcess(folder, `setup ${words} --directory .`.split(' '))
  expect(outcome).toMatchObject({ status: 64, stderr: expect.stringContaining(advice) })
  expect(existsSync(join(folder, 'configuration'))).toBe(false)
})

test('images are pinned and logs are limited, but an existing RabbitMQ is never downgraded', async () => {
  const folder = temporaryFolder()
  const words = 'coffee-shop --rabbitmq --revive-containers --monitoring'
  const text = await setUp(folder, words)
  const images = text.match(/(?<=_IMAGE:-)[^}]+/g)!
  expect(images).toContain('rabbitmq:4.2')
  expect(images.filter((image) => !/:v?\d/.test(image))).toEqual([])
  for (const service of Object.values(parse(text).services))
    expect(service).toMatchObject({ logging: { options: { 'max-size': '10m' } } })

  writeFileSync(join(folder, 'compose.yaml'), text.replace('rabbitmq:4.2', 'rabbitmq:4'))
  expect(await setUp(folder, `${words} --force`)).toContain('RABBITMQ_IMAGE:-rabbitmq:4}')
})

test('monitoring publishes only Grafana, keeps its password, and has metrics on the internal network', async () => {
  const folder = temporaryFolder()
  const accountFile = join(folder, 'configuration/grafana.env')
  const text = await setUp(folder, 'distrisearch --monitoring --base-port 7555')
  const { gateway, prometheus, grafana } = parse(text).services
  expect(grafana).toMatchObject({ ports: ['127.0.0.1:${GRAFANA_PORT:-7558}:3000'], networks: ['monitoring_network'] })
  expect(prometheus).not.toHaveProperty('ports')
  expect(gateway.command.slice(-2)).toEqual(['--metrics', 'gateway-internal:9101'])
  const [password] = /(?<=PASSWORD=)\w{32}/.exec(readFileSync(accountFile, 'utf8'))!
  expect(text).not.toContain(password)
  expect(statSync(accountFile).mode & 0o077).toBe(0)
  await setUp(folder, 'distrisearch --monitoring --force')
  expect(readFileSync(accountFile, 'utf8')).toContain(password)
  expect(parse(await setUp(folder, 'distrisearch --force')).services.gateway.command.at(-1)).toBe('127.0.0.1:9101')
})

test('a folder is mounted read-only, at a path that changes with the folder', async () => {
  const [one, other] = [temporaryFolder(), temporaryFolder()]
  for (const folder of [one, other]) chmodSync(folder, 0o755)
  const { n1, n2 } = parse(await setUp(temporaryFolder(), `distrisearch --folder ${one} --folder ${other}`)).services
  const mount = n1.volumes.at(-1)
  expect(mount).toMatchObject({ source: realpathSync(one), read_only: true })
  expect(n1.command.join(' ')).toContain(`--folder ${mount.target}`)
  expect(n1).toMatchObject({ environment: { PETREL_HOST_FOLDER: mount.source }, networks: ['internal_network'] })
  expect(n2.volumes.at(-1).target).not.toBe(mount.target)
})

test.each([
  ['raft-kv', 'client raft-kv restore FILE', 'petrel setup raft-kv --compose --restore FILE'],
  ['raft-kv', 'client raft-kv recover n1 FILE', 'cp n1:/srv/petrel-data/raft-kv/data/n1'],
  ['distrisearch', 'up distrisearch --restore saved', 'petrel client distrisearch restore saved'],
])('for %s in containers, %s advises what works there', async (system, words, advice) => {
  const folder = temporaryFolder()
  await setUp(folder, system)
  const outcome = await petrelInProcess(folder, `${words} --directory .`.split(' '))
  expect(outcome).toMatchObject({ status: 64, stderr: expect.stringContaining(advice) })
})

test('a node that is added to a DHT gets a service and a free port, and a repeated setup keeps it', async () => {
  const folder = temporaryFolder()
  const petrel = (words: string) => petrelInProcess(folder, `${words} --directory .`.split(' '))
  const readServices = () => parse(readFileSync(join(folder, 'compose.yaml'), 'utf8')).services
  const before = parse(await setUp(folder, 'dht-kv --nodes 2 --base-port 7555 --monitoring --tls')).services
  for (const words of ['add n2', 'add grafana', 'add --address 127.0.0.1:7557', 'add --address 0.0.0.0:7560'])
    expect(await petrel(`client dht-kv ${words}`)).toMatchObject({ status: 69 })
  expect(readServices()).toEqual(before)

  const added = await petrel('client dht-kv add --address 127.0.0.1:7560')
  expect(added).toMatchObject({ status: 0, stdout: expect.stringMatching(/n3 joins.* up .*restart prometheus/s) })
  const { n1, n2, grafana } = before
  expect(readServices()).toMatchObject({ n1, n2, grafana, n3: { ports: ['127.0.0.1:7560:7101'] } })
  expect(readFileSync(join(folder, 'monitoring/prometheus/prometheus.yml'), 'utf8')).toContain('n3:9101')

  const again = await petrel('setup dht-kv --compose --nodes 2 --force --tokens 5 --replicas 5')
  expect(again.stderr).toMatch(/--tokens has no effect.*keeps its members n1, n2, n3.*--replicas has no effect/s)
  expect(readServices().n3.ports).toEqual(['127.0.0.1:7560:7101'])
})

test.each(['raft-kv', 'dht-kv'])('only a restored %s gets empty disks for a later start', async (system) => {
  const folder = temporaryFolder({ 'restore/keys-copied': '' })
  const header = { system, startedAt: '2026-01-01T00:00:00Z', parameters: {}, tokens: 2 }
  await writeBackup(join(folder, 'saved'), header, [['bird', 'petrel']])
  const restored = await setUp(folder, `${system} --nodes 1 --restore saved`)
  expect(restored).toContain('restore/empty-disks')
  expect(readdirSync(join(folder, 'restore'))).toEqual(['empty-disks'])

  // Release 0.8 did not write this folder.
  rmSync(join(folder, 'restore'), { recursive: true })
  expect(await setUp(folder, `${system} --nodes 1 --force`)).toBe(restored)
  expect(await setUp(temporaryFolder(), `${system} --nodes 1`)).not.toContain('restore')
})

test('a ring in containers without TLS does not get it by a repeated setup, which would rename its members', async () => {
  const folder = temporaryFolder()
  await setUp(folder, 'dht-kv --insecure')
  const parametersFile = join(folder, 'configuration', 'params.json')
  const { INSECURE: _choice, ...asInEarlierReleases } = JSON.parse(readFileSync(parametersFile, 'utf8'))
  writeFileSync(parametersFile, JSON.stringify(asInEarlierReleases))
  const repeated = await petrelInProcess(folder, 'setup dht-kv --compose --directory . --force'.split(' '))
  expect(repeated).toMatchObject({ status: 64, stderr: expect.stringContaining('--insecure') })
  expect(existsSync(join(folder, 'configuration', 'access.key'))).toBe(false)
  await setUp(folder, 'dht-kv --force --insecure')
})
