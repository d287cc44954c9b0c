module.exports = { serveAdminPanel: false, auth: { secret: 'test-key' }, apiToken: { salt: 'test-salt' } }
