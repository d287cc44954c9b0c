/** The HTTP API of a replicated role. */
import type { Answered, Ask, AskedOutcome, Withdraw } from '../raft/messages/asking.ts'
import type { Command } from '../raft/messages/state-machine.ts'
import { type HttpResponse, json, problem } from '../system/http/messages.ts'
import { isImmediate, respondNow, type Route, route } from '../system/http/route.ts'
import type { Http } from '../system/http/routes-part.ts'
import { STATUS_OF_FULL_STORE, STATUS_OF_OUTCOME } from '../system/outcome.ts'
import type { ShownAnswer } from './definition.ts'
import { showFailure, showLeader, showStatus, type ShownFailure } from './shown.ts'
import type { CheckedCommand } from './state-machine.ts'
import type { AnyRole } from './definition.ts'
import { STORE_IS_FULL } from '../raft/messages/refusal.ts'

type Question = { readonly command: Command } | { readonly command: null; readonly view: 'leader' | 'status' }

export function replicatedHttp(
  routes: readonly Route<unknown>[],
  { respond = (answer) => json(200, answer), statusPath, pages = {} }: AnyRole,
  check: (command: unknown) => CheckedCommand,
): Http<Question, Answered> {
  const withCheck = (own: Route<unknown>): Route<Question> => ({
    ...own,
    ask: (match, request) => {
      const command = own.ask(match, request)
      if (isImmediate(command)) return command
      const checked = check(command)
      return 'command' in checked ? checked : respondNow(problem(STATUS_OF_OUTCOME.refused, checked.refusal))
    },
  })
  return {
    routes: [...routes.map(withCheck), ...(statusPath === undefined ? [] : statusRoutes(statusPath))],
    pages,
    // The session pool answers every request, and knows whether it may have had an effect.
    timeoutMs: Infinity,
    request: ({ id, question }): Ask => ({ type: 'Ask', id, command: question.command }),
    withdraw: (id): Withdraw => ({ type: 'Withdraw', id }),
    response: ({ result }, question) => {
      if ('view' in question) return statusResponse(question.view, result)
      if (result.outcome === 'ok') return respond(result.answer, question.command)
      const shown = showFailure(result)
      const isFull = result.outcome === 'failed' && result.reason.startsWith(STORE_IS_FULL)
      return responseOf(isFull ? STATUS_OF_FULL_STORE : STATUS_OF_OUTCOME[shown.outcome], shown)
    },
  }
}

function statusRoutes(path: string): readonly Route<Question>[] {
  const views = ['leader', 'status'] as const
  return views.map((view) => route(`GET ${path}/${view}` as `GET /${string}`, {}, () => ({ command: null, view })))
}

function statusResponse(view: 'leader' | 'status', result: AskedOutcome): HttpResponse {
  // The status succeeds even without a quorum, because its body reports each server.
  if (view === 'status') return responseOf(200, showStatus(result))
  const shown = showLeader(result)
  return responseOf(shown.outcome === 'yes' ? 200 : STATUS_OF_OUTCOME.failed, shown)
}

function responseOf(status: number, { outcome, text, document }: ShownAnswer | ShownFailure): HttpResponse {
  return json(status, { outcome, ...document, ...(status !== 200 && { error: text }) }, { 'cache-control': 'no-store' })
}
