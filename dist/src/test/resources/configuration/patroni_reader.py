"""Prints, as one line of JSON per case, what Patroni makes of a configuration.

The argument is a file with one JSON object per line: "path" and "environment".
"""
import json
import logging
import os
import sys

from patroni.config import Config
from patroni.tags import Tags
from patroni.utils import split_host_port, uri
from patroni.watchdog.base import WatchdogConfig


class Member(Tags):
    def __init__(self, tags):
        self._tags = tags

    @property
    def tags(self):
        return self._tags


def typed(value):
    if isinstance(value, dict):
        return {key if isinstance(key, str) else json.dumps(key): typed(inner) for key, inner in value.items()}
    if isinstance(value, list):
        return [typed(item) for item in value]
    return ('text ' if isinstance(value, str) else 'value ') + str(value)


def meaning(path):
    config = Config(path)
    config.set_dynamic_configuration(config['bootstrap']['dcs'])
    postgresql, restapi = config['postgresql'], config['restapi']
    hosts, port = split_host_port(postgresql['listen'], 5432)
    member = Member(config.get('tags', {}))
    logger = logging.Logger('case')
    logger.setLevel(config.get('log', {}).get('level', 'INFO'))
    return {
        'data': typed(config.local_configuration.get('data')),
        'name': str(config['name']),
        'listen': '%s port %d' % (hosts.replace(' ', ''), port),
        'api_url': uri('http', restapi.get('connect_address') or restapi['listen'], 'patroni'),
        'auth': restapi.get('auth'),
        'password': str(postgresql['authentication']['superuser']['password']),
        'use_pg_rewind': bool(postgresql.get('use_pg_rewind')),
        'pre_promote': postgresql.get('pre_promote') or None,
        'work_mem': typed(postgresql['parameters'].get('work_mem')),
        'max_connections': str(postgresql['parameters']['max_connections']),
        'tags': [member.nofailover, member.nosync, member.noloadbalance, bool(member.clonefrom), member.nostream],
        'priority': 0 if member.nofailover else member.failover_priority,
        'watchdog': WatchdogConfig(config).mode,
        'levels': [name for name in ('DEBUG', 'INFO', 'WARNING', 'ERROR', 'CRITICAL')
                   if getattr(logging, name) >= logger.level],
    }


logging.disable()
with open(sys.argv[1], encoding='utf-8') as cases:
    for line in cases:
        case = json.loads(line)
        os.environ.update(case['environment'])
        try:
            print(json.dumps(meaning(case['path'])))
        except Exception as e:
            print(json.dumps({'error': repr(e)}))
        for name in case['environment']:
            os.environ.pop(name, None)
