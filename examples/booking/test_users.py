import pytest
from gamutdb import Client
from users import AddressTaken, Users


def test_an_address_belongs_to_one_user_until_it_is_changed(gamut_db: Client) -> None:
    users = Users(gamut_db)
    ann, bob = users.register("ann@example.com", "Ann"), users.register("bob@example.com", "Bob")
    with pytest.raises(AddressTaken):
        users.register("Ann@example.com", "Another Ann")
    with pytest.raises(AddressTaken):
        users.change_email(bob, ann.email)
    assert users.find(ann.email) == ann
    users.change_email(ann, "ann@example.org")
    assert users.find(ann.email) is None
    assert users.register(ann.email, "Another Ann") == users.find(ann.email)
