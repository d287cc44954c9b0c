import { stripVTControlCharacters } from 'node:util'
import { z } from 'zod'
import { textOfHtml, textOfMarkdown, withoutEmptyLines } from './html.ts'
import { textOfJson } from './json.ts'

/** A notebook stores a text as one string, or as a list of its lines with their line breaks. */
const multiline = z
  .union([z.string(), z.array(z.string())])
  .transform((text) => (typeof text === 'string' ? text : text.join('')))
  .optional()

/** The fields of versions 3 and 4 of Jupyter's nbformat that a viewer shows as text. */
const outputSchema = z.object({
  text: multiline,
  html: multiline,
  latex: multiline,
  evalue: z.string().optional(),
  traceback: z.array(z.string()).default([]),
  data: z
    .object({
      'text/plain': multiline,
      'text/html': multiline,
      'text/markdown': multiline,
      'text/latex': multiline,
      'application/json': z.unknown().optional(),
    })
    .default({}),
})
const cellSchema = z.object({
  cell_type: z.string(),
  source: multiline,
  input: multiline,
  outputs: z.array(outputSchema).default([]),
})
const sheetSchema = z.object({ cells: z.array(cellSchema) })
const notebookSchema = z.union([sheetSchema, z.object({ worksheets: z.array(sheetSchema) })])

/** The cells and their outputs. A file that is not a valid notebook, as after a merge conflict, is read as JSON. */
export function textOfNotebook(json: string): string {
  const notebook = parseNotebook(json)
  if (notebook === undefined) return textOfJson(json)
  const cells = 'cells' in notebook ? notebook.cells : notebook.worksheets.flatMap((sheet) => sheet.cells)
  return withoutEmptyLines(cells.flatMap(cellTexts).join('\n'))
}

function parseNotebook(json: string): z.infer<typeof notebookSchema> | undefined {
  try {
    return notebookSchema.safeParse(JSON.parse(json)).data
  } catch {
    return undefined
  }
}

function cellTexts({ cell_type: type, input = '', source = input, outputs }: z.infer<typeof cellSchema>): string[] {
  return [type === 'markdown' ? textOfMarkdown(source) : source, ...outputs.map(outputText)]
}

/** An output has several forms, of which a viewer shows the richest. */
function outputText({ data, text, html, latex, evalue = '', traceback }: z.infer<typeof outputSchema>): string {
  const rendered = textOfHtml(data['text/html'] ?? html ?? '') || textOfMarkdown(data['text/markdown'] ?? '')
  if (rendered !== '') return rendered
  if (data['application/json'] !== undefined) return textOfJson(JSON.stringify(data['application/json']))
  const error = traceback.join('\n') || evalue
  return stripVTControlCharacters(data['text/latex'] ?? latex ?? data['text/plain'] ?? text ?? error)
}
