import { expect, test } from 'vitest'
import { csvLine, spreadsheetLine } from '../../../nodes/tables/csv.ts'

test('cells with separators, quotes and line ends are quoted', () => {
  expect(csvLine(['2024-01', 'Tea, "iced"', '3'])).toBe('2024-01,"Tea, ""iced""",3\n')
  expect(csvLine(['two\nlines', '', 'Café'])).toBe('"two\nlines",,Café\n')
})

test.each(['=1+1', '+1 free', '-2+3', '@SUM(A1)', '\t=1', '＝1'])(
  'a spreadsheet shows “%s” as text and does not execute it',
  (name) => {
    expect(spreadsheetLine([name])).toMatch(/^"?'/)
    expect(csvLine([name])).not.toContain("'")
  },
)

test('negative numbers are not escaped as formulas', () => {
  expect(spreadsheetLine(['-5.25', '-3', '75.0'])).toBe('-5.25,-3,75.0\n')
})
