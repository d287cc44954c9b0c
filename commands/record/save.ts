/** Turns a recording into journey files, and says what they hold. */
import { plural } from '../../reports/text/words.ts'
import { type Journey, LIMITS } from '../../services/journeys/format/journey.ts'
import { routeNameOf } from '../../services/journeys/format/routes.ts'
import { journeysOf, type Recording } from '../../services/journeys/import/journeys-of.ts'
import { unique } from '../../services/operations/data/lists.ts'
import { saveJourneys } from './journey-folder.ts'
import { passwordHashers } from './project.ts'
import type { RecordOptions } from './record-options.ts'

/** `isComplete`: the journeys that this recording no longer has can be removed. */
export async function saveRecording(
  recording: Recording,
  { output: folder }: RecordOptions,
  isComplete: boolean,
  say: (message: string) => void,
): Promise<void> {
  const { journeys, overLimit, keptCredentials, keptVariables } = await journeysOf({
    ...recording,
    hashers: passwordHashers(process.cwd()),
  })
  const { written, unchanged, removed, kept, rejected } = saveJourneys(folder, recording.name, journeys, isComplete)
  const requests = journeys.flatMap((journey) => journey.requests)
  const routes = unique(requests.map(routeNameOf))
  say(
    `recorded ${plural(requests.length, 'request')} to ${plural(routes.length, 'route')} in ${folder}: ${plural(written, 'journey')} written, ${unchanged} unchanged, ${removed} removed.`,
  )
  if (kept > 0)
    say(
      `kept ${plural(kept, 'earlier journey')} of this recording, because the command failed or was interrupted. Delete those that are outdated.`,
    )
  if (overLimit > 0)
    say(`left out ${plural(overLimit, 'request')}: a journey has at most ${LIMITS.requestsPerJourney}.`)
  for (const reason of rejected) say(`left out a journey: ${reason}`)
  if (keptCredentials > 0)
    say(`the files hold ${plural(keptCredentials, 'credential')} that the service issued to an earlier test.`)
  if (keptVariables.length > 0)
    say(
      `the files hold the value of ${keptVariables.join(', ')}, which is too short or common to tell from other data. If it is a real secret, record again with a longer one.`,
    )
  const required = unique(journeys.flatMap(requiredSecrets))
  if (required.length > 0) say(`the check needs these secrets from its environment: ${required.join(', ')}.`)
  if (journeys.some(({ fixtures }) => fixtures !== undefined))
    say("fixtures hold the test database's rows. Review the files before you commit them.")
}

function requiredSecrets({ secrets = {} }: Journey): string[] {
  return Object.keys(secrets).filter((name) => secrets[name]!.standIn === undefined && secrets[name]!.jwt === undefined)
}
