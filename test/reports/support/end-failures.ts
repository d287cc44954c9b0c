import { executeRun } from '../../../explore/run/run.ts'
import { openToken, storyOfToken } from '../../../runner/project/token-run.ts'

/** Shrunk failures of properties that are checked at the end, by planted bug. */
const END_FAILURES = {
  P05: 'v2.coffee-shop.2.OYlhBT1PQW6DMBD8y563le0YG-cNrdR7lIMDmwSVGgTmECH-3jGoPXnGOzszu1JDZ7o1Ym2IxPQEc6JFtNF3L8qH-x3f33S-mMqxU5Wq2Zmqrtma4DQbVbnAVa0tptY4gx9bV3yy1mtovDZXpnux1bfWx7qF3UznldLQCoBhavpOUgbWTMMoU8zdkEArpnY52GdReqUU0215wO1LVbQxpeLUxyypeRXNRbNWCOyHGQzqdhn7rtk9wLHRllMU10UVgfH87Er5T-jRBLcEq5VHhxGqlTosnv667gsx761cUOo9OMfUpXHBaKXYHHkUU-xfs5STRWAQglMeIcgcUn6WwmSUsW_KQXMgT6iUp5jmwwYiy7TMMgEFNIg59sNjkfkjzojL0yLbdt1-AQ',
  P07: 'v2.coffee-shop.1.Qpqn5k1Ry27EIAz8F59pxCMEsrfeW6n3qgeSkDbaFCIgqlar_HuHjVT1gjzGnhnbdxrpQsPo27Z3xOgLyLZC9dJMgs9a83ZC-kqXd6k7pqQxgmmlWsNaoxUTxnaKSd71eIXWPdNGGcO0VBavkV3_wWgG6zT5YRzFDLZMlzuFOHkEktG4Lj4UxIJR3HxyZYkBUDOa9hO9AqrWat202jIa9k8wvnFDB6NQ2VZXfBhvte5dMMEhusYMxCvJti7jgwcYHROKeCOZRJVDfKfrEpCkacnXJ59STHBZDSL3IxBvKQ5uWNal3EDRwGjyubhUnufiU1WFWVdqILhqrAWc4_nBYWEBu-wP6H3TxfzNAf5_U62okUooLlWH_u3hrHZC7tzRY5xTRirVdLYHddh2fNzJjeeE5IJbb9nXRXuP9k5JYXEVFH_HUL7qjkhy2T1xQbBUkgv57K7-Ib1nn857YG1ujZ-7zy8uQ6ak3R_Hx_EL',
  Q05: 'v2.two-phase-commit.2.6DoFO6WQMW6EMBBF7zL1JLLB7BrukCL1isLYZmOFtVGAIkLcPd-gJLtFqlTMH72ZeWYlSw111itVG2J6Q3LSe1v3SldFeRa9Q_udmstJtUx9ppXsZV1r9CdqVorJeRQlkx2CjzNqyZRG_2HmkGKOUjG55cgvaNRCCKZuuWLdq6hoY4p51WBmH-1nRi6SpcDFIU1IoN0yDsHuK5Ax4QAVgnWmDGp8bjvpvw8M1BS1qJTQUpyZRkArBcxJCcPDdp8wcz6pTgVTiOOC5kpjmuYQr1nleCNco8SjjbVpyYMwQLod4Ulv_MuVD1x3x-mt3TJ5aPz8tDuNqhLP-h8i5YNJ8ScIDirt9gU',
  Q08: 'v2.replicated-data.15.lojaAI2QsW7DMAxEf6XgTBSiKFly_qFD5yCDIiutUcc2EnsojPx7Twmydcgk3uH4eNBGmXZ0zMW5NhHTN5S6fNJGjtGfstpUYP_Qbi82snVeWra2sYHVt2rYO6OBnQZjWBrxwtr4FkkJNh6YTgB2pomaY-VfabfROHUFgzLloS_jglmYprlc0tJPY5Xqmbr1oT9gtAZ8Oq5fwH2aSDemsaKGtJQx_9bIXlgMLg7TFQrpbp2HPt8R0NjoEPKsNZQw4jnfg-XJH1Aq2iDG-YBGM0Ib9VgTtc-y94201IuutuzHeYW5UcqPS3QpYzrXX1v6ZQD78b55MSai-Y2fTPcfswnv8F-mthqiAHq4_QE',
} as const

/** Replays the shrunk failure of a planted bug. */
export async function endFailure(bug: keyof typeof END_FAILURES) {
  const run = await openToken(END_FAILURES[bug], undefined)
  const result = executeRun(run.scenario, run.content.plan, { trace: true })
  return { scenario: run.scenario, story: storyOfToken(run, result, result.violations[0]!) }
}
