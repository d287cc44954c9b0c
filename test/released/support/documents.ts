import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Build } from './petrel.ts'
import { shapeOf } from './shape.ts'

/** What commands say to programs. */
export interface Documents {
  /** By the words of a command: its exit code. */
  readonly exits: Readonly<Record<string, number | null>>
  /** By what a document calls its command: the fields of all its documents, with their kinds. */
  readonly fields: Readonly<Record<string, Readonly<Record<string, string>>>>
}

/** Each command that prints a document, over what a release keeps; and what is refused, by its exit code. */
export const COMMANDS: readonly string[] = [
  'list --json',
  'run raft-kv --runs 4 --jobs 1 --json',
  'run raft-kv --bug R14 --runs 4 --jobs 1 --json',
  'run raft-kv --bug R23 --seed 0x3f --runs 1 --jobs 1 --json',
  // Only a failure that a fault decides has all fields.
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
  'bench --only exhaustive --json',
  'run nothing-of-that-name --json',
  'run --no-such-option',
  'replay v1.raft-kv.1.damaged --json',
  'replay no-such-file --json',
  'check no-such-file --model kv --json',
  'merge shards/1.json --json',
  'node raft-kv n9 --directory made/raft-kv',
]

/** Runs them all in a folder with what a release keeps. */
export function documentsOf(build: Build, folder: string): Documents {
  const made = join(folder, 'made')
  mkdirSync(made)
  const documents = new Map<string, unknown[]>()
  const exits = COMMANDS.map((words) => {
    const { status, stdout } = build.run(folder, words.split(' '))
    if (stdout.startsWith('{')) {
      const document = JSON.parse(stdout) as { readonly command: string }
      documents.set(document.command, [...(documents.get(document.command) ?? []), document])
    }
    return [words, status] as const
  })
  rmSync(made, { recursive: true })
  return {
    exits: Object.fromEntries(exits),
    fields: Object.fromEntries([...documents].map(([command, all]) => [command, shapeOf(...all)])),
  }
}
