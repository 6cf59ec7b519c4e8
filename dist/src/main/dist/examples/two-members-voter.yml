# The third voter of a two-member cluster. It stores the DCS data and does not run PostgreSQL.
# Install it as /etc/tamada/voter.yml, and run: systemctl enable --now tamada-raft-voter
raft:
  self_addr: 10.0.0.9:2222
  partner_addrs: ['10.0.0.1:2222', '10.0.0.2:2222']
  data_dir: /var/lib/tamada/store
  password: '#FIXME'
