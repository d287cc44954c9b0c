import { setTimeout as pause } from 'node:timers/promises'
import type { Violation } from '../../../checks/verdict.ts'
import { MOST_HITS } from '../../../nodes/distrisearch/messages/schemas.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import { independentStream } from '../../../sim/random/random.ts'
import { neverCame } from '../../../runner/chaos/judge.ts'
import { operatorToken } from './people/accounts.ts'
import { download, search } from './people/file-work.ts'
import { Person } from './people/person.ts'
import type { End, Scene } from './people/scene.ts'

/** A node that makes no progress for this long counts as stuck. */
const STUCK_MS: Millis = 60_000
const RETRY_MS: Millis = 250
const CONCURRENCY = 4

/**
 * The final reads: searches and downloads every file through each node. Only reports nodes that never answer. The
 * answers themselves are checked with the rest of the history.
 */
export async function readFromAllNodes(
  scene: Scene,
  now: () => Millis,
  signal: AbortSignal,
): Promise<readonly Violation[]> {
  const missing: Violation[] = []
  for (const url of scene.options.urls()) {
    const questions: ((person: Person) => Promise<End>)[] = [
      (person) => search(person, url),
      ...[...scene.files].map((file) => (person: Person) => download(person, file, { url })),
    ]
    let lastProgressMs = performance.now()
    const ask = async (index: number): Promise<void> => {
      const person = new Person(`the end of ${url}, ${index}`, scene, independentStream(0, 'end'))
      for (let question = questions.shift(); question !== undefined && !signal.aborted; question = questions.shift()) {
        person.token = await operatorToken(scene.options.clusterKey)
        const [outcome, answer] = await question(person)
        if (outcome === 'ok' && !isPartial(answer)) lastProgressMs = performance.now()
        else if (performance.now() - lastProgressMs > STUCK_MS) {
          missing.push(
            neverCame('each node gives all files in the end', `${url} does not: ${JSON.stringify(answer)}`, now()),
          )
          return
        } else {
          questions.push(question)
          await pause(RETRY_MS)
        }
      }
    }
    await Promise.all(Array.from({ length: CONCURRENCY }, (_, index) => ask(index)))
  }
  return missing
}

/** Whether a search result is incomplete and should be retried. */
function isPartial(answer: End[1]): boolean {
  const { files, isWhole } = answer as { readonly files?: readonly unknown[]; readonly isWhole?: boolean }
  return files !== undefined && files.length < MOST_HITS && isWhole !== true
}
