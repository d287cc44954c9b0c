import type { Disk } from '../../../sim/machine/machine.ts'
import { openJournal } from '../../storage/journal.ts'
import { replaySession } from './session.ts'
import { type Attempt, type ClientRecord, type ClientState, newAttempt, type Result } from './state.ts'
import type { Upload } from './uploads.ts'

/** Recovers the client's upload progress from its journal. */
export function recoverClient(disk: Disk, uploads: readonly Upload[]): ClientState {
  const { journal, records } = openJournal(disk, 'uploads')
  const { attempt, results } = replay(records as unknown as readonly ClientRecord[])
  const next = uploads.findIndex(({ id }) => !results.has(id))
  return {
    journal,
    uploads: uploads.length,
    at: next < 0 ? uploads.length : next,
    attempt,
    results,
    offsetMs: 0,
    isRecorded: false,
    recovered: attempt === null ? 0 : 1,
  }
}

function replay(records: readonly ClientRecord[]): Pick<ClientState, 'attempt' | 'results'> {
  const results = new Map<number, Result>()
  let attempt: Attempt | null = null
  for (const record of records) {
    if (record.kind === 'session') attempt = newAttempt(record.name, record.attempt, true)
    else if (record.kind === 'result') {
      results.set(record.id, record.result)
      attempt = null
    } else if (record.kind === 'answers') {
      attempt!.json = record.json
      attempt!.session.leaving = { hasAnswers: true }
    } else replaySession(attempt!.session, record)
  }
  return { attempt, results }
}
