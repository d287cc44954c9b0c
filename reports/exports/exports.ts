import { mermaidDiagram, NOTHING_FAILED } from '../documents/mermaid.ts'
import { sliceOf } from '../trace/slice.ts'
import { asciicast } from './asciicast.ts'
import type { Exported, ExportedRun } from './exported-run.ts'
import { jepsenHistory, jsonLines } from './histories.ts'
import { markdownReport } from './markdown.ts'
import { otlpTraces } from './otlp.ts'
import { perfettoTrace } from './perfetto.ts'
import { shivizLog } from './shiviz.ts'

export interface ExportForm {
  /** The file extension. */
  readonly ending: string
  /** Which tool reads it. */
  readonly reader: string
  /** Whether the export repeats the run to capture the states of the nodes. */
  readonly capturesStates?: boolean
  readonly write: (run: ExportedRun) => Exported
}

/** The export formats, by name. */
export const EXPORTS = {
  markdown: { ending: 'md', reader: 'issues on GitHub and GitLab', write: markdownReport },
  mermaid: { ending: 'mmd', reader: 'Mermaid', write: mermaid },
  shiviz: { ending: 'log', reader: 'ShiViz', write: shivizLog },
  perfetto: { ending: 'json', reader: 'Perfetto', write: perfettoTrace },
  otlp: { ending: 'json', reader: 'OpenTelemetry', write: otlpTraces },
  edn: { ending: 'edn', reader: 'Jepsen, Elle, petrel check', write: jepsenHistory },
  jsonl: { ending: 'jsonl', reader: 'petrel check', write: jsonLines },
  asciicast: { ending: 'cast', reader: 'asciinema', capturesStates: true, write: asciicast },
} as const satisfies { readonly [name: string]: ExportForm }

export type ExportName = keyof typeof EXPORTS

function mermaid({ trace, story }: ExportedRun): Exported {
  if (story === undefined) return { text: [NOTHING_FAILED] }
  return { text: [mermaidDiagram(trace, sliceOf(trace, story.violation), story.violation)] }
}
