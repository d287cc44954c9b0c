import type { HistoryRecorder, PlainData } from '../../../sim/machine/machine.ts'
import type { InputTap, Output } from './input-tap.ts'

type History = Extract<Output, { readonly kind: 'history' }>

/** The default recorder, for machines that are not clients. It throws if used. */
export const noRecorder: HistoryRecorder = {
  begun: refused,
  invoke: refused,
  ok: refused,
  fail: refused,
  info: refused,
}

function refused(): never {
  throw new Error('this machine records operations: pass a recorder in the option "history"')
}

/** Wraps a history recorder so that its calls are also reported to a tap. */
export function tappedRecorder(recorder: HistoryRecorder, tap: InputTap): HistoryRecorder {
  const report = (step: History['step'], operation: number, detail: PlainData): void => {
    tap.said({ kind: 'history', step, operation, detail })
  }
  return {
    begun: (operation) => {
      const answer = recorder.begun(operation)
      tap.answered({ question: 'begun', answer })
      return answer
    },
    invoke: (operation, input) => {
      report('invoke', operation, input)
      recorder.invoke(operation, input)
    },
    ok: (operation, output) => {
      report('ok', operation, output)
      recorder.ok(operation, output)
    },
    fail: (operation, reason, result) => {
      report('fail', operation, reason)
      recorder.fail(operation, reason, result)
    },
    info: (operation, reason) => {
      report('info', operation, reason)
      recorder.info(operation, reason)
    },
  }
}
