import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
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
  ['raft-kv --compose --clients 0', 'needs a client', {}],
  ['dht-kv --compose --force', 'was not written with --compose', { 'compose.yaml': 'services: {}' }],
])('setup %s is refused and writes nothing', async (words, advice, files) => {
  const folder = temporaryFolder(files)
  const outcome = await petrelInProcess(folder, `setup ${words} --directory .`.split(' '))
  expect(outcome).toMatchObject({ status: 64, stderr: expect.stringContaining(advice) })
  expect(existsSync(join(folder, 'configuration'))).toBe(false)
})
