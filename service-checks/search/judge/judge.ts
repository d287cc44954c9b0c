/** The judge is a pure function of recorded trials. See contributing/verdicts.md. */
import type { TrialResult } from '../data/trial.ts'
import type { Anomaly, Ruling } from './anomaly.ts'
import { judgeFaultByBody } from './error-bodies.ts'
import { judgePendingJob } from './fault.ts'
import { settleGuesses } from './guesses.ts'
import { judgeLag } from './lag.ts'
import { judgeRace } from './race.ts'
import { judgeReplicas } from './replicas.ts'
import type { SerialRuns } from './serial-runs.ts'
import { judgeRecovery } from './stuck.ts'
import { judgeBackground, judgeDelay, judgeOrder, judgeStartUp } from './timing.ts'

export interface Judgement extends Omit<Ruling, 'anomaly'> {
  readonly anomalies: readonly Anomaly[]
}

/** Compares one trial with the serial runs. */
export function judge(result: TrialResult, serial: SerialRuns): Judgement {
  const crashes = result.crashes.map((crash): Anomaly => ({
    symptom: { kind: 'crash', ...crash },
    result,
    differences: [],
  }))
  const { anomaly, isPartialBatch, ...rest } = settleGuesses(judgeData(result, serial), serial.spec)
  const anomalies = [
    ...crashes,
    anomaly,
    judgeRecovery(result, serial, anomaly === undefined && isPartialBatch !== true),
  ]
  return { ...rest, anomalies: anomalies.filter((one) => one !== undefined) }
}

function judgeData(result: TrialResult, serial: SerialRuns): Ruling {
  const { kind, operations } = result.trial
  switch (kind) {
    case 'race':
      return judgeRace(result, serial)
    case 'background':
      return judgeBackground(result, serial)
    case 'delay':
      return result.trial.job === undefined ? judgeDelay(result, serial) : judgeBackground(result, serial)
    case 'replicas':
      return judgeReplicas(result, serial)
    case 'lag':
      return judgeLag(result, serial)
    case 'retry':
    case 'lose':
    case 'stall':
    case 'kill':
      return operations.length === 0 ? judgePendingJob(result, serial) : judgeFaultByBody(result, serial)
    case 'serial':
      if (operations.length === 1) return judgeStartUp(result, serial)
      return operations.length === 2 ? judgeOrder(result, serial) : {}
    // Any number of the calls of a leak trial may have taken effect, and a restart has no call.
    case 'leak':
    case 'restart':
      return {}
  }
}
