import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { openTest } from '../../../commands/maelstrom/maelstrom-test.ts'
import { executeRun, outsidePromises, planRun, type RunResult } from '../../../index.ts'
import { builtCommandLine } from '../../cli/support/in-process.ts'
import { sized } from '../../support/extended.ts'

type Challenge = Record<'name' | 'options' | 'correct' | 'wrong' | 'reason', string>

/** The Gossip Glomers command lines. Those of 3d and 3e also have the limits that the challenges state in prose. */
const challenges = JSON.parse(readFileSync(join(import.meta.dirname, 'challenges.json'), 'utf8')) as Challenge[]

/** Later options override earlier ones. These reduce the number of operations, to keep the test quick. */
function reduced({ name, options }: Challenge): string {
  if (name === '6b') return `${options} --rate 10`
  return options.includes('--rate 100') ? `${options} --time-limit ${name === '4' ? 5 : 1}` : options
}

/** Parses the command line and runs its first seed here, which saves starting a worker. */
async function run(challenge: Challenge, solution: string): Promise<RunResult> {
  const program = await builtCommandLine().createProgram()
  const command = program.commands.find((one) => one.name() === 'maelstrom')!.commands[0]!.action(() => {})
  const [file, ...args] = solution.split(' ')
  const bin = join(import.meta.dirname, 'solutions', file!)
  program.parse(['maelstrom', 'test', '--bin', bin, ...reduced(challenge).split(' '), ...args], { from: 'user' })
  const { scenario } = await openTest(command.args, command.opts())
  return await outsidePromises(() => executeRun(scenario, planRun(scenario, 1, scenario.defaults, { nemesis: [] })))
}

/** The parts of a challenge share a workload. */
const lastParts = [...new Map(challenges.map((one) => [one.name[0], one])).values()]

test.each(sized(lastParts, challenges))(
  'challenge $name passes a correct solution and fails a wrong one',
  async (challenge) => {
    const passed = await run(challenge, challenge.correct)
    expect(passed).toMatchObject({ verdict: 'ok', violations: [] })
    expect(Object.keys(passed.faults).length > 0).toBe(challenge.options.includes('partition'))
    const { property, shape, summary } = (await run(challenge, challenge.wrong)).violations[0]!
    expect(`${property}: ${shape}: ${summary}`).toMatch(new RegExp(challenge.reason))
  },
)
