"""Changes settings in a member's file, and keeps the administrator's comments and layout."""
import json

import yaml


def with_settings(text, settings):
    """Returns the YAML text with these values by dotted path. None removes a setting."""
    wanted = yaml.safe_load(text)
    for path, value in json.loads(json.dumps(settings)).items():
        *parents, key = path.split(".")
        section = wanted
        for parent in parents:
            # The copy keeps the change from the other users of an anchor.
            section[parent] = dict(section[parent])
            section = section[parent]
        if section.get(key) == value:
            continue
        if value is None:
            del section[key]
        else:
            section[key] = value
        try:
            text = _edited(text, parents, key, value)
            understood = yaml.safe_load(text) == wanted
        except (yaml.YAMLError, LookupError, ValueError):
            understood = False
        if not understood:
            # An unusual layout, such as one with anchors, costs the comments.
            text = yaml.safe_dump(wanted, sort_keys=False, allow_unicode=True)
    return text


def _edited(text, parents, key, value):
    section = yaml.compose(text)
    for parent in parents:
        section = {name.value: node for name, node in section.value}[parent]
    names = [name for name, _ in section.value]
    written = json.dumps(value, ensure_ascii=False)
    if key not in [name.value for name in names]:
        first = names[0].start_mark
        separator = ", " if section.flow_style else "\n" + " " * first.column
        return f"{text[:first.index]}{key}: {written}{separator}{text[first.index:]}"
    place = [name.value for name in names].index(key)
    name, node = section.value[place]
    if value is None:
        return text[: name.start_mark.index] + text[names[place + 1].start_mark.index :]
    if isinstance(node, yaml.SequenceNode) and not node.flow_style:
        node = node.value[-1]
    return f"{text[:name.end_mark.index]}: {written}{text[node.end_mark.index:]}"


class FilterModule:
    def filters(self):
        return {"tamada_with_settings": with_settings}
