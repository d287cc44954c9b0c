/**
 * Runs each system on an ext4 image. A copy of the image holds what a power loss at that moment would leave, because it
 * lacks everything that is only in the page cache of the mounted file system. `.ci/run` runs this file in a private mount
 * namespace.
 */
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { petrelInProcess } from '../cli/support/in-process.ts'
import { until } from '../runtime/host/support/hosted.ts'
import { execFileSync, spawnSync } from '../support/child-process.ts'
import { reservePorts } from '../support/ports.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { processesIn, running, type Running } from './cluster/support/running.ts'

const WRITES = Array.from(
  { length: 12 },
  (_, index) => [`key-${index}`, `value ${index} ${'x'.repeat(500 * index)}`] as const,
)

/** A cluster whose directory is on an image of its own. */
class ClusterOnImage {
  readonly folder = temporaryFolder()
  readonly mountPoint = join(this.folder, 'disk')
  private readonly system: string
  private readonly processCount: number
  private readonly flags: readonly string[]
  private up: Running | undefined

  constructor(system: string, processCount: number, flags: readonly string[]) {
    this.system = system
    this.flags = flags
    this.processCount = processCount
    mkdirSync(this.mountPoint)
    this.call('truncate --size 256M before.img')
    this.call('mkfs.ext4 -q before.img')
    this.mount('before.img')
    onTestFinished(() => void spawnSync('umount', ['--lazy', this.mountPoint]))
  }

  get output(): string {
    return this.up!.text()
  }

  /** Nothing syncs the setup, so it too must have made its files durable. */
  async start(): Promise<void> {
    const up = running(['up', this.system, '--directory', 'disk/cluster', ...this.flags], this.folder)
    this.up = up
    await until(() => processesIn(up.text()).size === this.processCount, up.text)
  }

  async losePowerAndRestart(): Promise<void> {
    const pids = [this.up!.pid, ...processesIn(this.up!.text()).values()]
    for (const pid of pids) process.kill(pid, 'SIGSTOP')
    this.call('cp --sparse=always before.img after.img')
    for (const pid of pids.slice(1)) process.kill(pid, 'SIGKILL')
    this.up!.signal('SIGKILL')
    await this.up!.closed
    // This fails until the last process has closed its files.
    await until(() => spawnSync('umount', [this.mountPoint]).status === 0)
    this.mount('after.img')
    await this.start()
  }

  /** Repeats a request until it succeeds, and returns its output. */
  async ask(...words: readonly string[]): Promise<string> {
    const request = () => petrelInProcess(this.folder, ['client', this.system, ...words, '--directory', 'disk/cluster'])
    const succeed = async (): Promise<string> => {
      const { status, stdout, stderr } = await request()
      if (status !== 0) throw new Error(stderr)
      return stdout
    }
    return vi.waitFor(succeed, { timeout: 60_000, interval: 250 })
  }

  /** The long commit interval keeps the kernel from writing anything that nobody has synced. */
  private mount(image: string): void {
    this.call(`mount -o loop,commit=600 ${image} disk`)
  }

  private call(line: string): void {
    const [command, ...args] = line.split(' ')
    execFileSync(command!, args, { cwd: this.folder })
  }
}

async function started(system: string, processCount: number, flags: string): Promise<ClusterOnImage> {
  const [port] = await reservePorts(processCount)
  const cluster = new ClusterOnImage(system, processCount, [...flags.split(' '), '--base-port', String(port)])
  await cluster.start()
  return cluster
}

function filesIn(folder: string): readonly string[] {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name))
  return paths.filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile() === true).sort()
}

describe.runIf(process.env['PETREL_TEST_MOUNTS'] === '1')('after a power loss of all its nodes', () => {
  test.each(['raft-kv', 'dht-kv'])('%s starts by itself and has every acknowledged write', async (system) => {
    const cluster = await started(system, 3, '--nodes 3')
    for (const [key, value] of WRITES) await cluster.ask('set', key, value)
    await cluster.losePowerAndRestart()
    for (const [key, value] of WRITES) expect(await cluster.ask('get', key)).toBe(`${value}\n`)
  })

  test('distrisearch starts by itself and has every acknowledged file', async () => {
    const cluster = await started('distrisearch', 3, '--nodes 3')
    const files = [...WRITES, ['large', 'words '.repeat(500_000)] as const]
    const names: string[] = []
    for (const [name, text] of files) {
      writeFileSync(join(cluster.folder, `${name}.txt`), text)
      const { node, path } = JSON.parse(await cluster.ask('put', `${name}.txt`, '--json')).file
      names.push(`${node}/${path}`)
    }
    await cluster.losePowerAndRestart()
    for (const [index, [, text]] of files.entries()) {
      await cluster.ask('get', names[index]!, `copy-${index}`)
      expect(readFileSync(join(cluster.folder, `copy-${index}`), 'utf8')).toBe(text)
    }
  })

  // The client survives, and does not send acknowledged batches again. So its answers show whether one was lost.
  test.each([
    ['coffee-shop', '--transactions 40000'],
    ['bike-rides', '--trips 60000'],
  ])('%s starts by itself and finishes the session that it had begun', async (system, size) => {
    const cluster = await started(system, 4, '--workers 2 --monitors 0')
    const { folder } = cluster
    await petrelInProcess(folder, `data ${system} --out input ${size}`.split(' '))
    const storedBytes = (): number =>
      filesIn(join(cluster.mountPoint, 'cluster', 'data')).reduce(
        (sum, path) => sum + (statSync(path, { throwIfNoEntry: false })?.size ?? 0),
        0,
      )
    const [, gateway] = /^gateway +is up at (\S+),/m.exec(cluster.output)!
    const client = running(`client ${system} --data input --results answers --address ${gateway}`.split(' '), folder)
    await until(() => storedBytes() > 500_000, client.text)
    await cluster.losePowerAndRestart()
    expect(filesIn(join(folder, 'answers')).every((path) => path.includes('.unfinished'))).toBe(true)
    expect([await client.closed, client.text()]).toEqual([0, expect.any(String)])

    await petrelInProcess(folder, `compute ${system} --data input --results expected`.split(' '))
    const answersIn = (name: string) =>
      filesIn(join(folder, name))
        .filter((path) => path.endsWith('.csv'))
        .map((path) => readFileSync(path, 'utf8'))
    expect(answersIn('answers')).toEqual(answersIn('expected'))
    expect(answersIn('answers')).not.toEqual([])
  })
})
