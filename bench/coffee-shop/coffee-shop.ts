import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { answerText } from '../../nodes/coffee-shop/answers.ts'
import type { Figure } from '../../reports/documents/json.ts'
import { layoutOf } from '../../systems/cluster/layout.ts'
import { freePorts } from '../../runtime/net/addresses/free-ports.ts'
import { writeDeployment } from '../../systems/pipeline/deployment.ts'
import { makeData } from '../../systems/coffee-shop/make-data.ts'
import { median } from '../measure.ts'
import type { Cost, Member } from './member.ts'

const TRANSACTIONS = 100_000
const ROUNDS = 3
const HOST = '127.0.0.1'
const ROLES = ['broker', 'gateway', 'worker-1', 'worker-2', 'client']

/**
 * Compares the cost of the coffee-shop pipeline with a baseline of as many plain processes, run in alternation, and
 * breaks down the pipeline's CPU profile.
 */
export async function coffeeShop(): Promise<readonly Figure[]> {
  const folder = mkdtempSync(join(tmpdir(), 'petrel-bench-'))
  try {
    const data = join(folder, 'data')
    await makeData({ folder: data, transactions: TRANSACTIONS, seed: 1 })
    const pairs: { readonly petrel: number; readonly bare: number }[] = []
    for (let round = 0; round < ROUNDS; round++) {
      const petrel = await run('petrel', join(folder, `petrel-${round}`), data)
      const bare = await run('bare', join(folder, `bare-${round}`), data)
      if (petrel.answer !== bare.answer) throw new Error('the pipeline and the baseline computed different results')
      pairs.push({ petrel: secondsOf(petrel.costs), bare: secondsOf(bare.costs) })
    }
    const { costs } = await run('petrel', join(folder, 'profiled'), data, true)
    const seconds = median(pairs.map(({ petrel }) => petrel))
    return [
      { name: 'coffee-shop', value: seconds, unit: `s of CPU time, ${TRANSACTIONS} transactions` },
      { name: 'coffee-shop/bare', value: median(pairs.map(({ petrel, bare }) => petrel / bare)), unit: 'ratio' },
      {
        name: 'coffee-shop-memory',
        value: Math.max(...costs.map((cost) => cost.peakMebibytes)),
        unit: 'MiB peak memory of the largest process',
      },
      ...sharesOf(costs),
    ]
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

function secondsOf(costs: readonly Cost[]): number {
  return costs.reduce((sum, { processorMs }) => sum + processorMs, 0) / 1_000
}

function sharesOf(costs: readonly Cost[]): readonly Figure[] {
  const samples = new Map<string, number>()
  for (const { shares } of costs)
    for (const [work, count] of Object.entries(shares)) samples.set(work, (samples.get(work) ?? 0) + count)
  const all = [...samples.values()].reduce((sum, count) => sum + count, 0)
  return [...samples]
    .sort(([, one], [, other]) => other - one)
    .map(([work, count]) => ({ name: `coffee-shop-${work}`, value: (100 * count) / all, unit: '% of a profile' }))
}

interface ChainRun {
  readonly costs: readonly Cost[]
  /** The result file of the first query. */
  readonly answer: string
}

async function run(kind: Member['kind'], folder: string, data: string, isProfiled = false): Promise<ChainRun> {
  const [gatewayPort = 0, brokerPort = 0] = await freePorts(2, HOST)
  mkdirSync(folder)
  if (kind === 'petrel')
    writeDeployment(layoutOf(folder), 'coffee-shop', {
      workers: 2,
      gateway: { host: HOST, port: gatewayPort },
      broker: { host: HOST, port: brokerPort },
      monitors: 0,
      places: {},
    })
  const children: ChildProcess[] = []
  try {
    let result: unknown
    for (const role of ROLES) {
      const member: Member = { kind, role, chain: { gatewayPort, brokerPort, data, folder }, isProfiled }
      const child = fork(fileURLToPath(new URL('./member.js', import.meta.url)), [JSON.stringify(member)])
      children.push(child)
      result = await heard(child)
    }
    const costs: Cost[] = []
    for (const child of children) {
      child.send('end')
      costs.push((await heard(child)) as Cost)
    }
    return { costs, answer: firstAnswer(kind, result as string) }
  } finally {
    await Promise.all(children.map(ended))
  }
}

function firstAnswer(kind: Member['kind'], result: string): string {
  if (kind === 'petrel') return readFileSync(join(result, 'query_1.csv'), 'utf8')
  return answerText('query_1', (JSON.parse(result) as { readonly query_1: readonly (readonly string[])[] }).query_1)
}

async function heard(child: ChildProcess): Promise<unknown> {
  const gone = once(child, 'exit').then(() =>
    Promise.reject(new Error('a process of the baseline exited unexpectedly')),
  )
  const [message] = (await Promise.race([once(child, 'message'), gone])) as [unknown]
  gone.catch(() => undefined)
  return message
}

async function ended(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return
  const exit = once(child, 'exit')
  child.kill('SIGKILL')
  await exit
}
