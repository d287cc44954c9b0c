/** The declarations that would answer the calls to undeclared hosts, ready to paste. */
import { type UndeclaredCall, undeclaredName, undeclaredText } from '../explore/undeclared.ts'
import { columnsOf, type Style } from './text/style.ts'
import { safe, wrap } from './text/text.ts'

interface WithCalls {
  readonly undeclared?: readonly UndeclaredCall[] | undefined
}

const FACTORIES: Readonly<Record<string, readonly number[]>> = {
  smtp: [25, 465, 587, 1025, 2465, 2525, 2587],
  postgres: [5432],
  mysql: [3306],
  redis: [6379],
  mongodb: [27_017],
  rabbitmq: [5672],
}
/** A service cannot be named like an address. */
const ADDRESS = /^(?:localhost$|\d)|:/

/** A suggestion only. Mail clients look a name up before they connect, so their port is never seen. */
function factoryOf({ host, port }: UndeclaredCall): string {
  if (port === undefined) return /smtp|mail|^mx/i.test(host) ? 'smtp' : 'httpFake'
  return Object.keys(FACTORIES).find((factory) => FACTORIES[factory]!.includes(port)) ?? 'httpFake'
}

function literal(text: string): string {
  return `'${text.replaceAll(/['\\]/g, '\\$&')}'`
}

function declarationOf(call: UndeclaredCall): string {
  const factory = factoryOf(call)
  if (!ADDRESS.test(call.host)) return `${literal(call.host)}: ${factory}(),`
  const name = `${factory === 'httpFake' ? 'http' : factory}-${call.port}`
  return `${literal(name)}: ${factory}(), // and set the service's host to ${name} instead of ${call.host}`
}

/** The first lines of a result. Empty if every call was answered. */
export function undeclaredLines(summary: WithCalls | undefined, style: Style): readonly string[] {
  const calls = summary?.undeclared ?? []
  if (calls.length === 0) return []
  const hosts = calls.filter(({ request }) => request === undefined)
  const routes = calls.filter(({ request }) => request !== undefined)
  const section = (title: string, code: readonly string[]): string[] =>
    code.length === 0 ? [] : [title, ...new Set(code.map((line) => `    ${line}`))]
  const factories = [...new Set(hosts.map(factoryOf))].join(', ')
  const routeLines = [...new Set(routes.map(({ host }) => host))].flatMap((fake) =>
    section(
      `  Add to the routes of ${fake}, with the responses that your service expects:`,
      routes.filter(({ host }) => host === fake).map(({ request }) => `${literal(request!)}: {},`),
    ),
  )
  const entries = [...new Set(calls.map(undeclaredName))].map(literal)
  return [
    ...wrap(safe(undeclaredText(calls), style), columnsOf(style), 2),
    ...[
      ...section(`  Import { ${factories} } from 'petrel/testing', and add to "services":`, hosts.map(declarationOf)),
      ...routeLines,
      `  If the calls do not matter: ignore: [${entries.join(', ')}]`,
    ].map((line) => safe(line, style)),
  ]
}

/** `text` is a report. */
export function withUndeclared(text: string, summary: WithCalls | undefined, style: Style): string {
  const lines = undeclaredLines(summary, style)
  return lines.length === 0 ? text : `${lines.join('\n')}\n\n${text}`
}
