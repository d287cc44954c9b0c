import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Build, Ended } from './petrel.ts'
import { shapeOf } from './shape.ts'

/** The machine-readable results of CLI commands. */
export interface Documents {
  /** Exit codes by command line. */
  readonly exits: Readonly<Record<string, number | null>>
  /** JSON field paths and their types, keyed by the `command` field of the output. */
  readonly fields: Readonly<Record<string, Readonly<Record<string, string>>>>
}

/** Commands that print JSON, run against a release's fixtures, plus invalid commands whose exit codes are checked. */
export const COMMANDS: readonly string[] = [
  'list --json',
  'run raft-kv --runs 4 --jobs 1 --json',
  'run raft-kv --bug R14 --runs 4 --jobs 1 --json',
  'run raft-kv --bug R23 --seed 0x3f --runs 1 --jobs 1 --json',
  // Some fields appear only when a failure depends on a fault.
  'run raft-kv --bug R23 --seed 0x3f --strategy mixed --runs 1 --jobs 1 --json',
  'run raft-kv --runs 9 --jobs 1 --shard 1/3 --json',
  'run raft-kv --exhaustive --nodes 2 --depth 3 --json',
  'merge shards/1.json shards/2.json shards/3.json --no-shrink --json',
  'shrink tokens/R14.token --json',
  'replay tokens/R14.token --json',
  'replay tokens/R14.token --at 5 --json',
  'replay recording --json',
  'replay recording --at 5 --json',
  'replay recording --branch 20 --runs 2 --json',
  'explore tokens/R14.token --at 5 --reroll 3 --json',
  'explore tokens/R14.token --at 5 --drop --json',
  'diff tokens/R14.token --seed 2 --json',
  'corpus list --file corpus.jsonl --json',
  'corpus run --file corpus.jsonl --json',
  'corpus add tokens/R14.token --file made/corpus.jsonl --json',
  'check histories/raft-kv.jsonl --model found-dictionary --json',
  'mutants --bugs R14 --searches 1 --budget 50 --jobs 1 --json',
  'setup raft-kv --servers 3 --directory made/raft-kv --json',
  'client raft-kv get bird --directory made/raft-kv --timeout 200ms --json',
  'client raft-kv status --directory made/raft-kv --timeout 200ms --json',
  'init made --json',
  'data coffee-shop --out made/sales --transactions 50 --json',
  'compute coffee-shop --data made/sales --results made/answers --json',
  'bench --only exhaustive --json',
  'run nothing-of-that-name --json',
  'run --no-such-option',
  'replay v1.raft-kv.1.damaged --json',
  'replay no-such-file --json',
  'check no-such-file --model kv --json',
  'merge shards/1.json --json',
  'node raft-kv n9 --directory made/raft-kv',
]

/** These read no fixture, or only the token and the recording, which the test makes once for all releases. */
const INDEPENDENT = /^(?:list|run|mutants|bench|shrink|replay|explore|diff) /
/** These host a node, which needs a process of its own. */
const HOSTING = /^(?:node|client) /

/** Runs all commands in a folder with a release's fixtures. `known` carries results over from another release. */
export async function documentsOf(build: Build, folder: string, known = new Map<string, Ended>()): Promise<Documents> {
  const made = join(folder, 'made')
  mkdirSync(made)
  // Only the build that has written a shard can merge it.
  mkdirSync(join(folder, 'shards'))
  for (const index of [1, 2, 3]) {
    const sweep = `run raft-kv --bug R14 --runs 30 --no-shrink --jobs 1 --shard ${index}/3`
    await build.call(folder, `${sweep} --json --output-file shards/${index}.json`.split(' '))
  }
  const documents = new Map<string, unknown[]>()
  const exits: Record<string, number | null> = {}
  for (const words of COMMANDS) {
    const ended = known.get(words) ?? (await build[HOSTING.test(words) ? 'run' : 'call'](folder, words.split(' ')))
    if (INDEPENDENT.test(words)) known.set(words, ended)
    const { status, stdout } = ended
    if (stdout.startsWith('{')) {
      const document = JSON.parse(stdout) as { readonly command: string }
      documents.set(document.command, [...(documents.get(document.command) ?? []), document])
    }
    exits[words] = status
  }
  rmSync(made, { recursive: true })
  rmSync(join(folder, 'shards'), { recursive: true })
  return {
    exits,
    fields: Object.fromEntries([...documents].map(([command, all]) => [command, shapeOf(...all)])),
  }
}
