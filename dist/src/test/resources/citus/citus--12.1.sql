-- What Tamada uses of Citus, with the rules of Citus:
-- * There is one primary in each group, and one row for each address.
-- * Changing a primary's address waits for the queries on its group, and blocks new ones until the commit.
-- * Every change locks the node table until the commit.
-- * After an address change, the workers' metadata is out of sync for some seconds.
-- * Rows are added and removed only while all other primaries are in sync and reachable.
-- * A secondary's row is not changed while citus.metadata_sync_mode is nontransactional.
CREATE TYPE pg_catalog.noderole AS ENUM ('primary', 'secondary', 'unavailable');

CREATE SCHEMA citus;
CREATE TABLE citus.nodes (
    nodeid serial PRIMARY KEY,
    groupid int NOT NULL,
    nodename text NOT NULL DEFAULT 'localhost',
    nodeport int NOT NULL DEFAULT 5432,
    noderole pg_catalog.noderole NOT NULL DEFAULT 'primary',
    synced_from timestamptz NOT NULL DEFAULT '-infinity',
    UNIQUE (nodename, nodeport)
);
CREATE UNIQUE INDEX one_primary ON citus.nodes (groupid) WHERE noderole = 'primary';

CREATE FUNCTION citus.check_sync_mode()
RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF coalesce(NEW.noderole, OLD.noderole) = 'secondary' AND current_setting('citus.metadata_sync_mode', true) = 'nontransactional' THEN
        RAISE EXCEPTION 'this operation cannot be completed in nontransactional metadata sync mode';
    END IF;
    RETURN NULL;
END $$;
CREATE TRIGGER sync_mode AFTER INSERT OR UPDATE OF nodename, nodeport OR DELETE ON citus.nodes FOR EACH ROW EXECUTE FUNCTION citus.check_sync_mode();

CREATE VIEW citus.pg_dist_node AS
    SELECT nodeid, groupid, nodename, nodeport, noderole, true AS isactive, noderole = 'primary' AS hasmetadata,
           noderole = 'primary' AND synced_from <= clock_timestamp() AS metadatasynced
    FROM citus.nodes;
ALTER VIEW citus.pg_dist_node SET SCHEMA pg_catalog;

CREATE TABLE citus.pg_dist_authinfo (nodeid int NOT NULL, rolename name NOT NULL, authinfo text NOT NULL, PRIMARY KEY (rolename, nodeid));
ALTER TABLE citus.pg_dist_authinfo SET SCHEMA pg_catalog;

-- Shard 1 belongs to a distributed table, and shard 2 to a reference table. Tests add the placements.
CREATE VIEW citus.pg_dist_partition (logicalrelid, repmodel) AS VALUES (1, 's'::"char"), (2, 't');
ALTER VIEW citus.pg_dist_partition SET SCHEMA pg_catalog;
CREATE VIEW citus.pg_dist_shard (logicalrelid, shardid) AS VALUES (1, 1), (2, 2);
ALTER VIEW citus.pg_dist_shard SET SCHEMA pg_catalog;
CREATE TABLE citus.pg_dist_placement (shardid bigint NOT NULL, groupid int NOT NULL);
ALTER TABLE citus.pg_dist_placement SET SCHEMA pg_catalog;

CREATE FUNCTION citus.reach(host text, port int)
RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('COPY (SELECT WHERE false) TO PROGRAM %L',
                   format('%s/pg_isready -q -t 30 -h %s -p %s', (SELECT setting FROM pg_config WHERE name = 'BINDIR'), host, port));
EXCEPTION WHEN external_routine_exception THEN
    RAISE EXCEPTION 'connection to the remote node %:% failed', host, port USING ERRCODE = 'connection_failure';
END $$;

CREATE FUNCTION citus.send_to_workers()
RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    worker record;
BEGIN
    FOR worker IN SELECT * FROM pg_catalog.pg_dist_node WHERE groupid > 0 AND hasmetadata LOOP
        IF NOT worker.metadatasynced THEN
            RAISE EXCEPTION '%:% is a metadata node, but is out of sync', worker.nodename, worker.nodeport
                USING ERRCODE = 'object_not_in_prerequisite_state';
        END IF;
        PERFORM citus.reach(worker.nodename, worker.nodeport);
    END LOOP;
END $$;

-- Stands in for a client's query on the shards of a group.
CREATE FUNCTION citus.query(target int)
RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_advisory_xact_lock_shared(target);
    PERFORM citus.reach(nodename, nodeport) FROM citus.nodes WHERE groupid = target AND noderole = 'primary';
END $$;

CREATE FUNCTION pg_catalog.citus_add_node(nodename text, nodeport int, groupid int DEFAULT -1, noderole pg_catalog.noderole DEFAULT 'primary', nodecluster name DEFAULT 'default')
RETURNS int LANGUAGE plpgsql AS $$
DECLARE
    added int;
BEGIN
    LOCK citus.nodes IN EXCLUSIVE MODE;
    INSERT INTO citus.nodes (groupid, nodename, nodeport, noderole) VALUES ($3, $1, $2, $4) RETURNING nodeid INTO added;
    PERFORM citus.send_to_workers();
    RETURN added;
END $$;

-- Unlike Citus, this does not terminate the queries after lock_cooldown.
CREATE FUNCTION pg_catalog.citus_update_node(node_id int, new_node_name text, new_node_port int, force bool DEFAULT false, lock_cooldown int DEFAULT 10000)
RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(groupid) FROM citus.nodes WHERE nodeid = $1 AND noderole = 'primary';
    LOCK citus.nodes IN EXCLUSIVE MODE;
    UPDATE citus.nodes SET nodename = $2, nodeport = $3 WHERE nodeid = $1;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'node % not found', $1;
    END IF;
    UPDATE citus.nodes SET synced_from = clock_timestamp() + interval '5 s' WHERE groupid > 0;
END $$;

CREATE FUNCTION pg_catalog.citus_drain_node(nodename text, nodeport int)
RETURNS void LANGUAGE sql AS $$
    UPDATE pg_catalog.pg_dist_placement p SET groupid = 0 FROM citus.nodes n
    WHERE n.nodename = $1 AND n.nodeport = $2 AND p.groupid = n.groupid AND p.shardid = 1;
$$;

CREATE FUNCTION pg_catalog.citus_remove_node(nodename text, nodeport int)
RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    removed citus.nodes;
BEGIN
    LOCK citus.nodes IN EXCLUSIVE MODE;
    DELETE FROM citus.nodes n WHERE n.nodename = $1 AND n.nodeport = $2 RETURNING * INTO removed;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'node at "%:%" does not exist', $1, $2;
    END IF;
    IF removed.noderole = 'primary' AND EXISTS (SELECT FROM pg_catalog.pg_dist_placement WHERE groupid = removed.groupid AND shardid = 1) THEN
        RAISE EXCEPTION 'cannot remove the node %:% because it contains the only placement of a shard', $1, $2;
    END IF;
    PERFORM citus.send_to_workers();
END $$;

CREATE FUNCTION pg_catalog.citus_set_coordinator_host(host text, port int DEFAULT 5432, node_role pg_catalog.noderole DEFAULT 'primary', node_cluster name DEFAULT 'default')
RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    UPDATE citus.nodes SET nodename = $1, nodeport = $2 WHERE groupid = 0 AND noderole = 'primary';
    IF NOT FOUND THEN
        PERFORM pg_catalog.citus_add_node($1, $2, 0, $3);
    END IF;
END $$;
